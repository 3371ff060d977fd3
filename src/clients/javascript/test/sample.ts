// A use of every method, which `tsc --strict` checks against the type declarations. It is never run.
import { AittaError, Client, Found, PreconditionFailedError, Value } from 'aitta';
import type { Key, WriteResult } from 'aitta';

const client = new Client(['http://127.0.0.1:8080'], { token: 'secret', deadline: 3000 });

const read = await client.get('barn', 'rye', { r: 'all', signal: AbortSignal.timeout(100) });
// @ts-expect-error Siblings cannot be mistaken for a value.
read.value;
if (read.type === 'found') read.value.text();
if (read instanceof Found) await client.delete('barn', 'rye', { ifMatch: read.etag });

try {
  await client.put('barn', Uint8Array.of(255), Value.json([1]), { context: read.context, ttl: '30d', w: 2 });
} catch (error) {
  if (error instanceof PreconditionFailedError) console.log(error.status, error.mayHaveTakenEffect);
}
// @ts-expect-error An object needs Value.json.
await client.put('barn', 'rye', { sacks: 12 });

await client.update('carts', 'anna', ({ values, hasDelete }) => (hasDelete ? null : Value.json(values.flatMap((one) => one.json<string[]>()))));
await client.compareAndUpdate('events', 'opera', async (value) => value?.text() ?? 'first');
export const sum: bigint = await client.increment('events', 'sold');
export const price: string = await client.increment('events', 'price', '0.25');

const [got, written, count] = await client.batch([
  { op: 'get', bucket: 'barn', key: '..' },
  { op: 'put', bucket: 'barn', key: 'oats', value: 'two sacks' },
  { op: 'increment', bucket: 'events', key: 'sold', amount: 2n },
]);
if (!(got instanceof AittaError)) got.single();
export const results: [WriteResult | AittaError, bigint | AittaError] = [written, count];

const keys = new Set<Key>();
for await (const { key } of client.list('barn', { prefix: 'r' })) keys.add(key);
for await (const event of client.watch('barn', { since: '0' })) {
  if (event.type === 'reset') keys.clear();
  else if (event.type === 'mark') console.log(event.cursor);
  else if (event.deleted) keys.delete(event.key);
}
