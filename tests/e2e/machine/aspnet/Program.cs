// A store that keeps its values in memory, on ASP.NET's default server.
using System.Collections.Concurrent;

var values = new ConcurrentDictionary<string, string>();
var server = WebApplication.Create(args);
server.MapGet("/{key}", (string key) =>
    values.TryGetValue(key, out var value) ? Results.Text(value) : Results.NotFound());
server.MapPut("/{key}", async (string key, HttpRequest request) =>
{
    values[key] = await new StreamReader(request.Body).ReadToEndAsync();
});
server.Run("http://0.0.0.0:8080");
