// One of several Socket.IO chat servers, with one connected user.
// The user sends each line of standard input and prints each message that it receives.
import { createInterface } from 'node:readline';
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import { createClient } from 'redis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

process.on('unhandledRejection', () => {}); // The adapter does not await its PUBLISH commands.

const publisher = createClient({ url: process.env.REDIS_URL });
const subscriber = publisher.duplicate();
for (const client of [publisher, subscriber]) {
  client.on('error', () => {}); // Errors are expected while the node is down.
  await client.connect();
}

const http = createServer();
const server = new Server(http, { adapter: createAdapter(publisher, subscriber) });
server.on('connection', socket => socket.on('say', text => server.emit('said', text)));
http.listen(0, '127.0.0.1', () => {
  const user = io(`http://127.0.0.1:${http.address().port}`);
  user.on('said', text => console.log(text));
  createInterface({ input: process.stdin }).on('line', line => user.emit('say', line));
});
