// A web application with rate limits of 100 requests per hour and 20 per second, and ten clients that exceed them.
// The script prints the path and status of each request until standard input closes.
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { RedisStore } from 'rate-limit-redis';
import { createClient } from 'redis';

const client = createClient({ url: process.env.REDIS_URL });
client.on('error', () => {}); // Errors are expected while the node is down.
await client.connect();

const app = express();
for (const [path, windowMs, limit] of [['/hour', 3_600_000, 100], ['/second', 1000, 20]]) {
  const store = new RedisStore({
    prefix: process.argv[2] + path,
    sendCommand: (...command) => client.sendCommand(command),
  });
  app.get(path, rateLimit({ windowMs, limit, store }), (request, response) => response.send('done'));
}
app.use((error, request, response, next) => response.sendStatus(503));

const server = app.listen(0, '127.0.0.1', () => {
  for (let i = 0; i < 10; i++) {
    call(i % 2 ? '/hour' : '/second');
  }
});

async function call(path) {
  const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`);
  if (response.status !== 503) {
    console.log(`${path} ${response.status}`);
  }
  setTimeout(call, 100, path === '/hour' ? '/second' : '/hour');
}

process.stdin.on('end', () => process.exit()).resume();
