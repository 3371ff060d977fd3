/**
 * What subcommands are built from: their base classes, the arguments that name a key, and child
 * processes.
 */
package aitta.cli.subcommand;
