package aitta.cli;

import aitta.api.Build;
import aitta.api.text.DurationText;
import aitta.cli.admin.BackupCommand;
import aitta.cli.admin.ExplainCommand;
import aitta.cli.admin.FinalizeCommand;
import aitta.cli.admin.LeadersCommand;
import aitta.cli.admin.LeaveCommand;
import aitta.cli.admin.LocateCommand;
import aitta.cli.admin.OkToStopCommand;
import aitta.cli.admin.QuotaCommand;
import aitta.cli.admin.RemoveCommand;
import aitta.cli.admin.RepairCommand;
import aitta.cli.admin.ReplicasCommand;
import aitta.cli.admin.RestoreCommand;
import aitta.cli.admin.RingCommand;
import aitta.cli.admin.ScrubCommand;
import aitta.cli.admin.SlowCommand;
import aitta.cli.admin.StatusCommand;
import aitta.cli.admin.TopCommand;
import aitta.cli.data.AddCommand;
import aitta.cli.data.BatchCommand;
import aitta.cli.data.BucketCommand;
import aitta.cli.data.BucketCommand.BucketSetCommand;
import aitta.cli.data.ConflictsCommand;
import aitta.cli.data.DeleteCommand;
import aitta.cli.data.ExportCommand;
import aitta.cli.data.GetCommand;
import aitta.cli.data.ImportCommand;
import aitta.cli.data.ListCommand;
import aitta.cli.data.PutCommand;
import aitta.cli.data.TouchCommand;
import aitta.cli.data.WatchCommand;
import aitta.cli.option.EnvironmentDefaults;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Console;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.Subcommand;
import aitta.cli.transfer.TransferException;
import aitta.client.error.AittaException;
import aitta.core.model.ExplainedFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The root command {@code aitta}. It registers the subcommands and turns their exceptions into
 * error messages and exit codes.
 */
@Command(
    name = "aitta",
    description =
        "Aitta is a distributed key-value store with eventually consistent and"
            + " linearizable buckets.",
    mixinStandardHelpOptions = true,
    versionProvider = AittaCommand.Version.class,
    commandListHeading = "",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The command succeeded.",
      "1:The command failed.",
      "2:An argument or a setting is invalid.",
      "3:The key or resource was not found.",
      "4:The key has siblings (concurrent versions).",
      "5:A precondition failed, so nothing was changed.",
      "6:The cluster is unreachable, overloaded or without a quorum. Retry later.",
      "7:Credentials are missing or insufficient."
    })
public final class AittaCommand implements Runnable, Subcommand.Root {
  /**
   * A group of related subcommands, which {@code aitta --help} lists together under {@code
   * heading}.
   */
  private record TaskGroup(String heading, Class<?>... subcommands) {}

  private static final List<TaskGroup> GROUPS =
      List.of(
          new TaskGroup(
              "Read and write keys",
              GetCommand.class,
              PutCommand.class,
              DeleteCommand.class,
              AddCommand.class,
              TouchCommand.class,
              BatchCommand.class),
          new TaskGroup(
              "Work with buckets",
              ListCommand.class,
              WatchCommand.class,
              ConflictsCommand.class,
              BucketCommand.class,
              ExportCommand.class,
              ImportCommand.class),
          new TaskGroup(
              "Inspect a cluster",
              StatusCommand.class,
              TopCommand.class,
              SlowCommand.class,
              RingCommand.class,
              LeadersCommand.class,
              LocateCommand.class,
              ExplainCommand.class),
          new TaskGroup(
              "Operate a cluster",
              OkToStopCommand.class,
              RepairCommand.class,
              ScrubCommand.class,
              BackupCommand.class,
              RestoreCommand.class,
              MarkRestoredCommand.class,
              QuotaCommand.class,
              ReplicasCommand.class,
              LeaveCommand.class,
              RemoveCommand.class,
              FinalizeCommand.class),
          new TaskGroup("Create credentials", SecretCommand.class, TokenCommand.class),
          new TaskGroup(
              "Run and benchmark nodes",
              NodeCommand.class,
              ClusterCommand.class,
              LoadCommand.class),
          new TaskGroup(
              "Set up the command line", ClassArchiveCommand.class, CompletionCommand.class));
  private static final List<Class<?>> SUBCOMMANDS =
      GROUPS.stream().flatMap(group -> Stream.of(group.subcommands())).toList();

  /**
   * The width in characters of the column of subcommand names in the help text, including its
   * indent.
   */
  private static final int NAME_COLUMN_WIDTH = 17;

  @Spec private CommandSpec spec;
  private final Console console;

  private AittaCommand(Console console) {
    this.console = console;
  }

  /**
   * Executes the command line of this process.
   *
   * @return the exit code
   */
  public static int run(String... args) {
    CommandLine aitta = commandLine(Console.ofProcess(), args);
    if (aitta.getSubcommands().values().stream()
        .allMatch(one -> one.getCommand() instanceof ClientSubcommand)) {
      // These subcommands print their own messages, and Logback would slow down their start.
      System.setProperty("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    try {
      return aitta.execute(ProcessArguments.restored(args));
    } catch (IllegalArgumentException | IOException e) {
      aitta.getErr().println("aitta: " + e.getMessage());
      return ExitCodes.USAGE;
    }
  }

  /**
   * Builds the picocli command line on the given streams.
   *
   * <p>If the first argument names a subcommand, only that subcommand is registered, because
   * registering all of them takes longer than most subcommands take to run.
   */
  public static CommandLine commandLine(Console console, String... arguments) {
    List<Class<?>> named =
        SUBCOMMANDS.stream()
            .filter(subcommand -> arguments.length > 0 && isNamed(subcommand, arguments[0]))
            .toList();
    CommandLine aitta = new CommandLine(new AittaCommand(console));
    (named.isEmpty() ? SUBCOMMANDS : named).forEach(aitta::addSubcommand);
    aitta.getSubcommands().values().forEach(AittaCommand::addHelpOptions);
    aitta
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, AittaCommand::groupedSubcommands);
    return aitta
        // Keys and values may begin with @, which picocli would otherwise treat as an argument
        // file.
        .setExpandAtFiles(false)
        .setDefaultValueProvider(new EnvironmentDefaults(System.getenv()))
        .registerConverter(Duration.class, AittaCommand::duration)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(AittaCommand::onUsageError)
        .setExecutionExceptionHandler(AittaCommand::onException);
  }

  /** Renders the subcommands by task, each with the first line of its description. */
  private static String groupedSubcommands(Help help) {
    int width = help.commandSpec().usageMessage().width();
    StringBuilder text = new StringBuilder();
    for (TaskGroup group : GROUPS) {
      TextTable table =
          TextTable.forColumns(
              help.colorScheme(),
              new Column(NAME_COLUMN_WIDTH, 2, Overflow.SPAN),
              new Column(width - NAME_COLUMN_WIDTH, 0, Overflow.WRAP));
      for (Class<?> subcommand : group.subcommands()) {
        Command command = subcommand.getAnnotation(Command.class);
        table.addRowValues(command.name(), command.description()[0]);
      }
      text.append(help.createHeading("%n%s:%n", group.heading())).append(table);
    }
    return text.toString();
  }

  /** Parses a duration in the syntax of the HTTP API, such as {@code 500ms} or {@code 7d}. */
  private static Duration duration(String text) {
    Duration duration = DurationText.parse(text);
    if (duration == null) {
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a duration; write an integer followed by ms, s, m, h or d, such as"
              + " 500ms or 7d");
    }
    return duration;
  }

  private static boolean isNamed(Class<?> subcommand, String name) {
    return subcommand.getSimpleName().equalsIgnoreCase(name.replace("-", "") + "Command");
  }

  /** Adds {@code --help} and {@code --version} to a subcommand and its nested subcommands. */
  private static void addHelpOptions(CommandLine subcommand) {
    subcommand
        .getCommandSpec()
        .mixinStandardHelpOptions(true)
        .versionProvider(new Version())
        .usageMessage()
        .sortOptions(false);
    if (subcommand.getCommand() instanceof BucketSetCommand) {
      subcommand.getCommandSpec().usageMessage().description(BucketSetCommand.properties());
    }
    subcommand.getSubcommands().values().forEach(AittaCommand::addHelpOptions);
  }

  @Override
  public Console console() {
    return console;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "a subcommand is missing; to try Aitta, run 'aitta cluster --nodes 3'");
  }

  /**
   * Reports a usage error in one line, followed by a pointer to {@code --help}. Printing the full
   * usage text would push the error off the screen.
   */
  private static int onUsageError(ParameterException exception, String[] args) {
    CommandLine command = exception.getCommandLine();
    // In 'aitta member list', the mistake is the first word and not what 'aitta list' lacks.
    for (CommandLine outer = command; outer != null; outer = outer.getParent()) {
      command = outer.getUnmatchedArguments().isEmpty() ? command : outer;
    }
    command.getErr().println("aitta: " + usageErrorMessage(command, exception, List.of(args)));
    command
        .getErr()
        .println("For usage, run: " + command.getCommandSpec().qualifiedName() + " --help");
    return command.getCommandSpec().exitCodeOnInvalidInput();
  }

  private static String usageErrorMessage(
      CommandLine command, ParameterException exception, List<String> args) {
    List<String> unmatched = command.getUnmatchedArguments();
    // Report an unknown argument first, because it may be a misspelling of a required option.
    if (!unmatched.isEmpty()) {
      String word = unmatched.get(0);
      List<String> topLevel =
          SUBCOMMANDS.stream().map(one -> one.getAnnotation(Command.class).name()).toList();
      return "'%s' is not a known subcommand, option or argument%s"
          .formatted(
              word,
              Suggestions.of(command.getCommandSpec(), word, args, topLevel)
                  .map(meant -> "; did you mean " + meant + "?")
                  .orElse(""));
    }
    return String.valueOf(exception.getMessage())
        .replaceFirst(" is not an? (int|long|double)$", " is not a valid number");
  }

  /**
   * Reports an error that the user can fix in one line. Any other exception is a bug and is
   * rethrown, so that picocli prints its stack trace.
   */
  private static int onException(Exception exception, CommandLine command, ParseResult parsed)
      throws Exception {
    PrintWriter err = command.getErr();
    if (exception instanceof ExplainedFailure failure) {
      err.println("aitta: " + exception.getMessage());
      return failure.isWrongUse()
          ? command.getCommandSpec().exitCodeOnInvalidInput()
          : ExitCodes.FAILED;
    }
    if (exception instanceof TransferException failure) {
      err.println("aitta: " + withFlagNames(failure, command.getCommandSpec()));
      return ExitCodes.of(failure.reason());
    }
    if (exception instanceof AittaException failure) {
      String uncertainty =
          failure.mayHaveTakenEffect() ? " (an attempt may have taken effect)" : "";
      err.println("aitta: " + withFlagNames(failure, command.getCommandSpec()) + uncertainty);
      if (failure.getCause() instanceof ConnectException) {
        err.println("Is a node running there? Use --url or AITTA_URL to set the address.");
      }
      return ExitCodes.of(failure);
    }
    if (exception instanceof IOException failure) {
      err.println("aitta: " + ExplainedFailure.describe(failure));
      return ExitCodes.FAILED;
    }

    throw exception;
  }

  /** Provides the output of {@code --version}. */
  static final class Version implements IVersionProvider {

    @Override
    public String[] getVersion() {
      return new String[] {
        Build.CURRENT.toString(), "Java ${java.version} (${java.vendor}), ${os.name} ${os.arch}"
      };
    }
  }

  /**
   * Rewrites a node's error message so that it names command-line flags instead of HTTP parameters
   * and headers. For example, {@code force=true} becomes {@code --force}.
   */
  private static String withFlagNames(Exception failure, CommandSpec subcommand) {
    String text =
        String.valueOf(failure.getMessage())
            .replaceAll("\\b(accept-loss|dry-run|force)=true\\b", "--$1")
            .replace("header Aitta-Context", "--context");
    return Pattern.compile("parameter '([a-z-]+)'")
        .matcher(text)
        .replaceAll(found -> subcommand.findOption("--" + found.group(1)) == null ? "$0" : "--$1");
  }
}
