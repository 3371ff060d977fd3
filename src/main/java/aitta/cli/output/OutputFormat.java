package aitta.cli.output;

/** The output formats that {@code --output} accepts. Users type the names in lower case. */
public enum OutputFormat {
  /** Human-readable aligned columns with a heading. */
  TABLE,
  /** One JSON document; in listings, one per line. */
  JSON,
  /** Tab-separated fields without a heading, for shell scripts. */
  RAW
}
