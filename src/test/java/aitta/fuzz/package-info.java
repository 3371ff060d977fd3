/**
 * The harness of the fuzz tests, and the fuzz tests that need a whole node. The other fuzz tests
 * are in the packages of the parsers that they test.
 */
package aitta.fuzz;
