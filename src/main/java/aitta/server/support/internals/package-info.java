/**
 * The only code that uses Pekko's internal API. Check this package first when you upgrade Pekko.
 *
 * <p>Each class provides one feature that Aitta needs and that Pekko's public API lacks. Its
 * documentation names the test that fails if an upgrade breaks the class. No internal type appears
 * in a signature. {@code PekkoPublicApiTest} rejects any use of internals outside this package.
 *
 * <p>The package has no counterpart in the Dynamo paper.
 */
package aitta.server.support.internals;
