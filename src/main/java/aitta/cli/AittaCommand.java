package aitta.cli;

import aitta.api.DurationText;
import aitta.cli.BucketCommand.BucketSetCommand;
import aitta.cli.local.CannotStartException;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Console;
import aitta.cli.transfer.TransferException;
import aitta.client.error.AittaException;
import aitta.core.model.ExplainedFailure;
import aitta.core.model.NearestName;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Root of the command line; every verb is a subcommand. */
@Command(
    name = "aitta",
    description =
        "Distributed key-value store: no master, always writable, keeps and shows conflicts.",
    mixinStandardHelpOptions = true,
    versionProvider = AittaCommand.Version.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all well",
      "1:it failed",
      "2:wrong usage, or an invalid setting",
      "3:not found",
      "4:the key has several versions",
      "5:a condition did not hold; nothing was done",
      "6:no answer, no quorum, or overload: try again later",
      "7:credentials are missing or insufficient"
    })
public final class AittaCommand implements Runnable {
  private static final List<Class<?>> VERBS =
      List.of(
          GetCommand.class,
          PutCommand.class,
          DeleteCommand.class,
          AddCommand.class,
          TouchCommand.class,
          ListCommand.class,
          WatchCommand.class,
          ConflictsCommand.class,
          BatchCommand.class,
          BucketCommand.class,
          ImportCommand.class,
          ExportCommand.class,
          ExplainCommand.class,
          LocateCommand.class,
          StatusCommand.class,
          RingCommand.class,
          RepairCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          LeaveCommand.class,
          RemoveCommand.class,
          NodeCommand.class,
          ClusterCommand.class,
          LoadCommand.class,
          TokenCommand.class,
          SecretCommand.class,
          ClassArchiveCommand.class,
          CompletionCommand.class);

  @Spec private CommandSpec spec;
  private final Console console;

  private AittaCommand(Console console) {
    this.console = console;
  }

  /**
   * Carries out the command line of this process.
   *
   * @return the exit code
   */
  public static int run(String... args) {
    CommandLine aitta = commandLine(Console.ofProcess(), args);
    try {
      return aitta.execute(ProcessArguments.restored(args));
    } catch (IllegalArgumentException | IOException e) {
      aitta.getErr().println("aitta: " + e.getMessage());
      return ExitCodes.USAGE;
    }
  }

  /**
   * Makes the command line with other streams for input and output. It has only the verb that the
   * arguments name, as describing all takes longer than most verbs do, and all where they name
   * none.
   */
  public static CommandLine commandLine(Console console, String... arguments) {
    List<Class<?>> named =
        VERBS.stream().filter(verb -> arguments.length > 0 && isNamed(verb, arguments[0])).toList();
    CommandLine aitta = new CommandLine(new AittaCommand(console));
    (named.isEmpty() ? VERBS : named).forEach(aitta::addSubcommand);
    aitta.getSubcommands().values().forEach(AittaCommand::complete);
    return aitta
        .setExpandAtFiles(false) // keys and values may begin with @
        .registerConverter(Duration.class, AittaCommand::duration)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(AittaCommand::onWrongUse)
        .setExecutionExceptionHandler(AittaCommand::onException);
  }

  /** Converts durations written as in the API. */
  private static Duration duration(String text) {
    Duration duration = DurationText.parse(text);
    if (duration == null) {
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a duration; write an integer and ms, s, m, h or d, such as 500ms or 7d");
    }
    return duration;
  }

  private static boolean isNamed(Class<?> verb, String name) {
    return verb.getSimpleName().equalsIgnoreCase(name.replace("-", "") + "Command");
  }

  /** Adds help and version to a verb, after its own options. */
  private static void complete(CommandLine verb) {
    verb.getCommandSpec()
        .mixinStandardHelpOptions(true)
        .versionProvider(new Version())
        .usageMessage()
        .sortOptions(false);
    if (verb.getCommand() instanceof BucketSetCommand) {
      verb.getCommandSpec().usageMessage().description(BucketSetCommand.properties());
    }
    verb.getSubcommands().values().forEach(AittaCommand::complete);
  }

  Console console() {
    return console;
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no verb; to try Aitta: cluster --nodes 3");
  }

  /**
   * Reports wrong usage in one line and a pointer to the help; the whole usage would push the error
   * off the screen.
   */
  private static int onWrongUse(ParameterException exception, String[] args) {
    CommandLine command = exception.getCommandLine();
    command.getErr().println("aitta: " + inPlainWords(exception));
    command.getErr().println("More with: " + command.getCommandSpec().qualifiedName() + " --help");
    return command.getCommandSpec().exitCodeOnInvalidInput();
  }

  private static String inPlainWords(ParameterException exception) {
    CommandLine command = exception.getCommandLine();
    List<String> unmatched = command.getUnmatchedArguments();
    if (!unmatched.isEmpty()) { // also where a parameter is missing: the word may be meant for it
      String word = unmatched.get(0);
      List<String> known = new ArrayList<>(command.getSubcommands().keySet());
      command.getCommandSpec().options().forEach(option -> known.addAll(List.of(option.names())));
      return "'" + word + "' is not understood" + NearestName.hint(word, known);
    }
    return exception.getMessage().replaceFirst(" is not an? (int|long|double)$", " is no number");
  }

  /**
   * Reports errors that the user can fix in one line; any other exception is a defect and shown
   * with its stack trace.
   */
  private static int onException(Exception exception, CommandLine command, ParseResult parsed)
      throws Exception {
    if (exception instanceof ExplainedFailure failure) {
      command.getErr().println("aitta: " + exception.getMessage());
      return failure.isWrongUse()
          ? command.getCommandSpec().exitCodeOnInvalidInput()
          : ExitCodes.FAILED;
    }
    if (exception instanceof TransferException failure) {
      command.getErr().println("aitta: " + inFlags(failure, command));
      return ExitCodes.of(failure.reason());
    }
    if (exception instanceof AittaException failure) {
      String open = failure.mayHaveTakenEffect() ? " (an attempt may have taken effect)" : "";
      command.getErr().println("aitta: " + inFlags(failure, command) + open);
      if (failure.getCause() instanceof ConnectException) {
        command.getErr().println("Is a node running there? --url or AITTA_URL names others");
      }
      return ExitCodes.of(failure);
    }
    if (exception instanceof IOException failure) {
      command.getErr().println("aitta: " + ExplainedFailure.describe(failure));
      return ExitCodes.FAILED;
    }
    if (exception instanceof CannotStartException) {
      command.getErr().println("aitta: " + exception.getMessage());
      return command.getCommandSpec().exitCodeOnExecutionException();
    }
    throw exception;
  }

  private static String inFlags(Exception failure, CommandLine command) {
    return FlagNames.in(failure.getMessage(), command.getCommandSpec());
  }

  /** Reads the version from the jar's manifest. */
  static final class Version implements IVersionProvider {
    static String number() {
      return Optional.ofNullable(AittaCommand.class.getPackage().getImplementationVersion())
          .orElse("(not packed)");
    }

    @Override
    public String[] getVersion() {
      return new String[] {
        "Aitta " + number(), "Java ${java.version} (${java.vendor}), ${os.name} ${os.arch}"
      };
    }
  }

  /** Names of flags, in place of those of HTTP, in what a node says about a request. */
  private static final class FlagNames {
    private static final Pattern PARAMETER = Pattern.compile("parameter '([a-z-]+)'");
    private static final Pattern SWITCH = Pattern.compile("\\b(accept-loss|dry-run|force)=true\\b");

    private FlagNames() {}

    /** Replaces those parameters and headers that the user gave as flags of {@code verb}. */
    static String in(String text, CommandSpec verb) {
      String switches = SWITCH.matcher(text).replaceAll("--$1");
      return PARAMETER
          .matcher(switches.replace("header Aitta-Context", "--context"))
          .replaceAll(
              found ->
                  Matcher.quoteReplacement(
                      verb.findOption("--" + found.group(1)) == null
                          ? found.group()
                          : "--" + found.group(1)));
    }
  }
}
