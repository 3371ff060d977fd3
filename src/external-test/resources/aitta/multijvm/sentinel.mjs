// Adds numbers to a set on the master found through Sentinel. Prints each acknowledged number and each failover.
import Redis from 'ioredis';
import { setTimeout as pause } from 'node:timers/promises';

const [addresses, key] = process.argv.slice(2);
const sentinels = addresses.split(',').map(address => address.split(':')).map(([host, port]) => ({ host, port: Number(port) }));

for (const sentinel of sentinels) {
  const subscriber = new Redis(sentinel).on('error', () => {}); // The test kills one Sentinel.
  subscriber.on('message', (channel, message) => console.log(`switch ${message}`));
  await subscriber.subscribe('+switch-master');
}

const redis = new Redis({ sentinels, name: 'mymaster', failoverDetector: true }).on('error', () => {});
for (let number = 0; ; number++) {
  await redis.sadd(key, number).then(() => console.log(`added ${number}`), () => {});
  await pause(20);
}
