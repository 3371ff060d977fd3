/**
 * The directory of a store, as far as Aitta manages it without RocksDB: its creation, the check and
 * the copy of its manifest, and its temporary checkpoints. Nothing here needs an open store.
 */
package aitta.server.persistence.state.directory;
