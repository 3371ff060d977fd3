/** The subcommands that read and write keys and buckets. */
package aitta.cli.data;
