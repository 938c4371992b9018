using Raft.Actors.Driver;
using Raft.Actors.Node;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>An observer that stores each picture of a node while it is watched.</summary>
internal sealed class RecordingObserver : INodeObserver
{
    private readonly List<TurnRecord> _pictures = [];

    public bool IsWatched { get; set; }

    public IReadOnlyList<TurnRecord> Pictures => _pictures;

    public void TurnEnded(TurnRecord picture) => _pictures.Add(picture);
}
