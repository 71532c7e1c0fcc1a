// Check an OpenRPC document with the official validator, and resolve its references.
const { readFileSync } = require('node:fs');
const { parseOpenRPCDocument, validateOpenRPCDocument } = require('@open-rpc/schema-utils-js');

const document = JSON.parse(readFileSync(process.argv[2]));
const verdict = validateOpenRPCDocument(document);
if (verdict !== true) throw new Error(verdict.message.slice(0, 2000));
parseOpenRPCDocument(document).then(({ methods }) => console.log(methods.length));
