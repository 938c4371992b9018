using Akka.Event;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>Warns once for a whole process if a group that starts with data could found itself again.</summary>
internal sealed class FoundingWarning
{
    private int _given;

    /// <summary>Looks at a node when it has read its disk. Test clusters in virtual time need no warning.</summary>
    public async Task Watch(RaftGroup group)
    {
        if (group.Time is ManualTime)
            return;
        await group.Link.Started.ConfigureAwait(false);
        if (group.KnownStatus().Founding?.Hint() is { } hint && Interlocked.Exchange(ref _given, 1) == 0)
            group.System.Log.Warning("Group {0} could found itself again. {1}", group.Name, hint);
    }
}
