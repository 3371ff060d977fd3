/**
 * Scalability estimates for clusters of 3 to 1000 nodes. The ring, placement, formats and read
 * rounds are measured with the production code. The other figures are calculated, and labelled as
 * such.
 *
 * <p>After {@code mvn test-compile}, the command {@code java -cp
 * target/classes:target/test-classes:… aitta.scale.ScaleRun src/site/scale} writes a page with
 * plots.
 */
package aitta.scale;
