/**
 * Aitta, a distributed key-value store modeled on Dynamo (DeCandia et al., SOSP 2007). This package
 * contains only the entry point of the process.
 *
 * <p>Dependencies point one way: {@code core <- api <- client <- cli}, and {@code core, api <-
 * server <- cli}. The documentation page "Contributing" has a map of all packages.
 */
package aitta;
