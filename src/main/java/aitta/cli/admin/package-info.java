/** The subcommands that inspect and operate a running cluster. */
package aitta.cli.admin;
