// Executes the requests of ClientDriver concurrently with the JavaScript client.
import { createInterface } from 'node:readline';
import { AittaError, Client } from '../../../../clients/javascript/lib/index.js';

const client = new Client(undefined, { deadline: process.argv[2] * 1000 });
const watched = new Set();

function decode(key) {
  try {
    return decodeURIComponent(key);
  } catch {
    return Buffer.from(unescape(key), 'latin1');
  }
}

const encode = (key) =>
  Buffer.from(key).toString('latin1').replace(/[^\w.~-]/g, (byte) => `%${Buffer.from(byte, 'latin1').toString('hex').toUpperCase()}`);

async function batch(operation) {
  const [result] = await client.batch([operation]);
  if (result instanceof AittaError) throw result;
}

async function execute({ op, bucket, key: encoded = '', value, context, once, ifAbsent }) {
  const key = decode(encoded);
  if (op === 'GET') {
    const read = await client.get(bucket, key);
    const values = read.values.map((one) => one.text());
    return { type: read.constructor.name, values, hasDelete: read.hasDelete, context: read.context };
  } else if (op === 'PUT') {
    await client.put(bucket, key, value, { context, ifAbsent, once });
  } else if (op === 'DELETE') {
    await client.delete(bucket, key, { context });
  } else if (op === 'ADD_ITEM') {
    await client.update(bucket, key, (read) => [...new Set([value, ...read.values.flatMap((cart) => cart.text().split(','))])].sort().join());
  } else if (op === 'INCREMENT') {
    await client.increment(bucket, key, 1, { once });
  } else if (op === 'COMPARE_AND_INCREMENT') {
    await client.compareAndUpdate(bucket, key, (old) => String(Number(old?.text() ?? 0) + 1), { once });
  } else if (op === 'INCREMENT_IN_BATCH') {
    await batch({ op: 'increment', bucket, key, once });
  } else if (op === 'PUT_IN_BATCH') {
    await batch({ op: 'put', bucket, key, value });
  } else if (op === 'LIST') {
    const values = [];
    for await (const entry of client.list(bucket, { strict: true, pageSize: 5 })) values.push(encode(entry.key));
    return { values };
  } else if (op === 'WATCH') {
    for await (const event of client.watch(bucket, { since: '0' })) if (event.type === 'change') watched.add(encode(event.key));
  } else if (op === 'WATCHED') {
    return { values: [...watched] };
  }
  return {};
}

const describe = (error) =>
  error instanceof AittaError
    ? { error: error.name.replace(/Error$/, ''), message: error.message, mayHaveTakenEffect: error.mayHaveTakenEffect }
    : { error: 'Bug', message: error.stack };

for await (const line of createInterface({ input: process.stdin })) {
  const [, number, request] = line.match(/^(\d+) (.*)$/s);
  execute(JSON.parse(request)).catch(describe).then((response) => console.log(number, JSON.stringify(response)));
}
process.exit();
