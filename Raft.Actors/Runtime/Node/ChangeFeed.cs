using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// Passes the applied commands of a node to one actor, which reads them for the subscribers. The node never waits for
/// it: above a limit it leaves commands out, and says so.
/// </summary>
internal sealed class ChangeFeed
{
    private const long MaxPendingBytes = 64L << 20;
    private const int OverheadBytes = 256;

    private volatile IActorRef? _reader;
    private long _pendingBytes;
    private int _isFull;

    /// <summary>The actor that gets the changes, or null while there is no subscriber.</summary>
    public IActorRef? Reader
    {
        get => _reader;
        set => _reader = value;
    }

    /// <summary>The node has applied a command.</summary>
    public void Applied(ReadOnlyMemory<byte> command, CommandAnswer.Committed answer)
    {
        if (_reader is not { } reader)
            return;
        var change = new Change(command, answer);
        if (Volatile.Read(ref _isFull) == 0 && Interlocked.Read(ref _pendingBytes) < MaxPendingBytes)
        {
            Interlocked.Add(ref _pendingBytes, change.Bytes);
            reader.Tell(change, ActorRefs.NoSender);
        }
        else
            Missed();
    }

    /// <summary>The reader does not get a command. One gap stands for all of them until it is taken.</summary>
    public void Missed()
    {
        if (_reader is { } reader && Interlocked.Exchange(ref _isFull, 1) == 0)
            reader.Tell(Gap.Instance, ActorRefs.NoSender);
    }

    /// <summary>A snapshot has replaced the state.</summary>
    public void Replaced() => _reader?.Tell(Gap.Instance, ActorRefs.NoSender);

    /// <summary>The reader has taken a change.</summary>
    public void Taken(Change change) => Interlocked.Add(ref _pendingBytes, -change.Bytes);

    /// <summary>The reader has taken a gap. Call it before the subscribers hear of it.</summary>
    public void TakenGap() => Interlocked.Exchange(ref _isFull, 0);

    /// <summary>An applied command.</summary>
    public sealed record Change(ReadOnlyMemory<byte> Command, CommandAnswer.Committed Answer)
        : INoSerializationVerificationNeeded
    {
        public long Bytes => Command.Length + Answer.Result.Length + OverheadBytes;
    }

    /// <summary>The state has changed without a <see cref="Change"/>.</summary>
    public sealed record Gap : INoSerializationVerificationNeeded
    {
        public static readonly Gap Instance = new();
    }
}
