// Uses the client that is generated from openapi.json: writes two binary siblings, and then replaces both.
import { BucketsApi, Configuration, ObjectsApi, SiblingsFromJSON } from './client/index.js';

const basePath = (process.env.AITTA_URL ?? 'http://127.0.0.1:8080').split(',')[0];
const configuration = new Configuration({ basePath, accessToken: process.env.AITTA_TOKEN });
const objects = new ObjectsApi(configuration);
const photo = { bucket: 'photos', key: 'barn/door.jpg' };

/** Prints the values of all versions in hexadecimal, and returns the context that covers them. */
async function show() {
  let response;
  let values = [];
  try {
    const result = await objects.readObjectRaw({ ...photo, strict: true });
    response = result.raw;
    values = [Buffer.from(await (await result.value()).arrayBuffer())];
  } catch (error) {
    response = error.response;
    if (response?.status === 300) {
      const live = SiblingsFromJSON(await response.json()).siblings.filter((sibling) => !sibling.deleted);
      values = live.map((sibling) => Buffer.from(sibling.value, 'base64'));
    } else if (response?.status !== 404) {
      throw error;
    }
  }
  console.log(`${response.status}`, ...values.map((value) => value.toString('hex')).sort());
  return response.headers.get('Aitta-Context');
}

const write = (aittaContext, ...bytes) => objects.writeObject({ ...photo, aittaContext, body: new Blob([Uint8Array.from(bytes)]) });

const context = await show();
await write(context, 0xff, 0xd8, 0x00);
await write(context, 0xff, 0xd8, 0x01);
await write(await show(), 0xff, 0xd8, 0x02);
await show();
console.log(...(await new BucketsApi(configuration).listKeys({ bucket: 'photos', strict: true })).keys);
