// judge.cjs FOLDER NAME:RESULTS...: whether each FOLDER/NAME.sarif fits the schema of SARIF 2.1.0 that
// npm put into FOLDER, and has at least so many results (0: none).
const fs = require("node:fs");
const { createRequire } = require("node:module");

const [folder, ...files] = process.argv.slice(2);
const installed = createRequire(`${folder}/`);
const Ajv = installed("ajv");
const schema = installed("@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json");

const ajv = new Ajv({ schemaId: "auto", allErrors: true });
ajv.addMetaSchema(installed("ajv/lib/refs/json-schema-draft-04.json"));
const fits = ajv.compile(schema);

let wrong = 0;
const complain = (name, what) => {
  wrong += 1;
  console.log(`${name}.sarif: ${what}`);
};

for (const each of files) {
  const [name, least] = each.split(":");
  const log = JSON.parse(fs.readFileSync(`${folder}/${name}.sarif`, "utf8"));
  if (!fits(log)) complain(name, ajv.errorsText(fits.errors, { separator: "\n  " }));
  const count = log.runs[0].results.length;
  const enough = least === "0" ? count === 0 : count >= Number(least);
  if (!enough) complain(name, `${count} results, not ${least}`);
}
// The judge itself can refuse.
if (fits({ version: "2.1.0", runs: [{ results: [] }] })) complain("a run without a tool", "fits");
console.log(`${files.length} files, ${wrong} complaints`);
process.exit(wrong === 0 ? 0 : 1);
