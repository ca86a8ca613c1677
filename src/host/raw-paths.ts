// A file name is bytes, and need not be UTF-8. A raw path has one character for each byte, so it survives strings and JSON.

export const rawOf = (path: string) => Buffer.from(path).toString('latin1');
export const bytesOf = (raw: string) => Buffer.from(raw, 'latin1');
