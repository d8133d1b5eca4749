// The operator's log, on standard output.
'use strict';

/** @param {string} message @returns {void} */
function log(message) {
  console.log(`${new Date().toISOString()} ${message}`);
}

module.exports = { log };
