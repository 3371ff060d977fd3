/** The JSON documents of batches and listings, which programs that use the client never see. */
package aitta.api.wire;
