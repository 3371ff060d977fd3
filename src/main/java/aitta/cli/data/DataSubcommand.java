package aitta.cli.data;

import aitta.cli.subcommand.ClientSubcommand;

/** A subcommand that reads or writes keys. If it is slow, it names the unreachable nodes. */
abstract class DataSubcommand extends ClientSubcommand {
  @Override
  protected final boolean reportsUnreachableNodes() {
    return true;
  }
}
