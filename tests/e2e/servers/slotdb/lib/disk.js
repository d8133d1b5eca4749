// Durable file operations. Errors are fatal, because a file's state is unknown after a failed sync.
'use strict';
const fs = require('node:fs');
const path = require('node:path');

/** @param {string} directory @returns {void} */
function sync_directory(directory) {
  const fd = fs.openSync(directory, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

/** @param {string} directory An absolute path. @returns {void} */
function make_directory(directory) {
  const parent = path.dirname(directory);
  if (!fs.existsSync(directory)) {
    make_directory(parent);
    fs.mkdirSync(directory);
  }
  sync_directory(parent);
}

/**
 * Replaces a file atomically. The caller must sync the directory.
 * @param {string} file @param {Iterable<string>} chunks @returns {void}
 */
function replace_file(file, chunks) {
  const fd = fs.openSync(`${file}.tmp`, 'w');
  for (const chunk of chunks) fs.writeFileSync(fd, chunk);
  fs.fsyncSync(fd);
  fs.closeSync(fd);
  fs.renameSync(`${file}.tmp`, file);
}

module.exports = { sync_directory, make_directory, replace_file };
