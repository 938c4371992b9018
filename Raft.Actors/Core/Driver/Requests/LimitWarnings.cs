using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>Logs the requests that a limit has stopped: one line a minute for each kind, with their number.</summary>
internal sealed class LimitWarnings(INodeState node, TurnObserver observer)
{
    private readonly LogThrottle _throttle = new(() => node.Now);

    /// <summary>Logs an answer if it is the refusal of a limit.</summary>
    public void Answered(ClientAnswer answer)
    {
        switch (answer)
        {
            case CommandAnswer.StateFull full: Warn("Refused a command for lack of room", full.Reason); break;
            case CommandAnswer.Busy busy: Warn("Refused a command for now", busy.Reason); break;
            case ReadAnswer.Busy busy: Warn("Refused a read for now", busy.Reason); break;
            default: break;
        }
    }

    /// <summary>A command must wait, and its client sends it again.</summary>
    public void Delayed(string reason) => Warn("Delayed a command", reason);

    /// <summary>A command is larger than the limit.</summary>
    public void TooLarge(int bytes) => Warn("Refused a large command", $"{bytes} bytes exceed raft.max-command-size");

    /// <summary>Logs a line, unless the last one of its kind is recent.</summary>
    public void Warn(string what, string reason)
    {
        if (!_throttle.Allows(what, out var skipped))
            return;
        var others = skipped > 0 ? $", and {skipped} more since the last such line" : "";
        observer.Warns($"{what}{others}: {reason}", null);
    }
}
