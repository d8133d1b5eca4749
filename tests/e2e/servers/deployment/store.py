"""An unreplicated store. A node claims to lead while it has the file /tmp/leader."""

import http.server
import os
import sys

values = {}


class Store(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/leader":
            self.answer(200 if os.path.exists("/tmp/leader") else 503)
        else:
            self.answer(200, values[self.path]) if self.path in values else self.answer(404)

    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        print("stored", self.path, "from", self.client_address[0], file=sys.stderr, flush=True)
        self.answer(200)

    def answer(self, status, body=b""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Server(http.server.HTTPServer):
    leads = False

    def service_actions(self):
        if self.leads != os.path.exists("/tmp/leader"):
            self.leads = not self.leads
            print("I lead" if self.leads else "I follow", flush=True)


Server(("", 8080), Store).serve_forever()
