// BullMQ jobs. Given a number, this script enqueues that many jobs, some with a delay. Otherwise it runs a worker.
// Each job prints a line. Payloads are 2 to 50 kB, and every seventh job fails on its first attempt.
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const url = new URL(process.env.REDIS_URL);
const connection = { host: url.hostname, port: Number(url.port), maxRetriesPerRequest: null };
const count = Number(process.argv[2] ?? 0);
const payloadOf = number => 'x'.repeat(number % 50 === 0 ? 50_000 : 2_000) + number;

async function run({ data: { number, payload }, attemptsMade }) {
  if (payload !== payloadOf(number)) throw new Error('damaged payload');
  if (number % 7 === 0 && attemptsMade === 0) throw new Error('first attempt');
  console.log(`done ${number}`);
}

if (count === 0) {
  const worker = new Worker('jobs', run, { connection, concurrency: 10 });
  worker.on('error', () => {}); // Errors are expected while the node is down.
} else {
  const queue = new Queue('jobs', { connection });
  queue.on('error', () => {});
  for (let number = 0; number < count; number++) {
    const delay = number % 10 === 0 ? 1000 + 100 * (number % 50) : 0;
    await queue.add('note', { number, payload: payloadOf(number) }, { delay, attempts: 3, backoff: 1000 });
    console.log(`sent ${number}`);
    await pause(10);
  }
  await queue.close();
}
