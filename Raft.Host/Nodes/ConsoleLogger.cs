using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Node;

namespace Raft.Host.Nodes;

/// <summary>
/// Akka's log on the node's console (<c>akka.loggers</c>): warnings and errors, one line each, without repetitions. An
/// unreachable peer is not logged at every attempt: <see cref="NodeReporter"/> logs the change.
/// </summary>
internal sealed class ConsoleLogger : UntypedActor
{
    private const int MaxRecent = 100;
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(60);

    // Anyone can send input that leads to warnings: they must not fill the disk.
    private const int MostAMinute = 60;

    private readonly NodeLog _log = Context.System.Settings.Setup.Get<NodeLog>().GetOrElse(null!) ?? new(
        Console.Out, LogSettings.Create(Context.System.Settings.Config),
        Context.System.Settings.Config.GetString("raft.node"));

    private DateTime _minute;
    private int _inMinute;
    private readonly Dictionary<string, DateTime> _recent = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case InitializeLogger:
                Sender.Tell(new LoggerInitialized());
                break;
            case LogEvent logged when IsImportant(logged) && IsNew(logged) && IsWithinRate(logged.Timestamp):
                Write(logged);
                break;
            case LogEvent:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Whether an event is for the console.</summary>
    internal static bool IsImportant(LogEvent logged) => logged.LogLevel() switch
    {
        LogLevel.ErrorLevel => !IsLostConnection(logged),
        LogLevel.WarningLevel => !IsFromRemoting(logged),
        _ => false,
    };

    // Akka.Remote does not name the peer, and NodeReporter does. Sometimes the supervisor of its actors logs this.
    private static bool IsLostConnection(LogEvent logged) => OneLine(logged) == "Disassociated";

    // Akka.Remote's actors log with their class, and its other parts with a name.
    private static bool IsFromRemoting(LogEvent logged) =>
        logged.LogClass.Namespace?.StartsWith("Akka.Remote", StringComparison.Ordinal) == true
        || logged.LogSource.StartsWith("remoting", StringComparison.Ordinal);

    private bool IsNew(LogEvent logged)
    {
        // Attempts differ in their numbers: ids, ports that the system chose, counts.
        var pattern = logged.LogClass.Name + string.Concat(OneLine(logged).Where(c => !char.IsAsciiDigit(c)));
        if (_recent.TryGetValue(pattern, out var last) && logged.Timestamp - last < RepeatInterval)
            return false;
        if (_recent.Count >= MaxRecent)
            _recent.Clear();
        _recent[pattern] = logged.Timestamp;
        return true;
    }

    private bool IsWithinRate(DateTime now)
    {
        if (now - _minute >= TimeSpan.FromMinutes(1))
        {
            if (_inMinute > MostAMinute)
                _log.Line(LogEventId.AkkaWarning, $"{_inMinute - MostAMinute} more warnings and errors in that minute");
            (_minute, _inMinute) = (now, 0);
        }
        return ++_inMinute <= MostAMinute;
    }

    private void Write(LogEvent logged)
    {
        var kind = (logged.Message as LogMessage)?.Parameters().FirstOrDefault() switch
        {
            RepairNote => LogEventId.Repair,
            Decision.DiskReplaced or Decision.MemberIgnored => LogEventId.DiskReplaced,
            _ => logged.LogLevel() == LogLevel.ErrorLevel ? LogEventId.AkkaError : LogEventId.AkkaWarning,
        };
        var text = AkkaLines.Explain(OneLine(logged)) ?? OneLine(logged);
        if (logged.Cause is { } thrown && thrown.Message.ReplaceLineEndings(" ") is var why
            && !text.Contains(why, StringComparison.Ordinal))
            text += $" ({thrown.GetType().Name}: {why})";
        _log.Line(kind, text, ("source", logged.LogClass.Name));
    }

    private static string OneLine(LogEvent logged) => $"{logged.Message}".ReplaceLineEndings(" ");
}
