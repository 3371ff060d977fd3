import express from 'express';
import session from 'express-session';
import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';

const client = createClient({ url: process.env.REDIS_URL });
client.on('error', console.error);
await client.connect();

const app = express();
app.use(session({ store: new RedisStore({ client }), secret: 'rye', resave: false, saveUninitialized: false }));
app.get('/', (request, response, next) => {
  request.session.views = (request.session.views ?? 0) + 1;
  request.session.save(error => error ? next(error) : response.send(`${request.session.views}`));
});
app.listen(process.env.PORT, '127.0.0.1');
