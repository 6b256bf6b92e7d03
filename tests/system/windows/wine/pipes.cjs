// Under Wine, Node cannot open a pipe of Linux as a stream. It can use it as a file.

const { createReadStream, writeSync } = require("node:fs");
const { Writable } = require("node:stream");
const { isMainThread } = require("node:worker_threads");

function writer(descriptor) {
  return new Writable({
    write(chunk, _encoding, done) {
      writeSync(descriptor, chunk);
      done();
    },
  });
}

if (isMainThread) {
  Object.defineProperties(process, {
    stdin: { value: createReadStream("", { fd: 0, autoClose: false }) },
    stdout: { value: writer(1) },
    stderr: { value: writer(2) },
  });
}
