namespace Raft.Specs.Tools.Released;

/// <summary>Three processes that began with a release, and writers that record each acknowledgement.</summary>
internal interface IWritingCluster : IAsyncDisposable
{
    /// <summary>The number of the leader of each group.</summary>
    Task<List<int>> Leaders();

    /// <summary>Stops a node as a service manager does.</summary>
    Task Stop(int node);

    /// <summary><c>kill -9</c>.</summary>
    Task Kill(int node);

    /// <summary>Starts a node that has ended, with the release or with this build.</summary>
    Task Return(int node, bool isReleased);

    /// <summary>Waits for more acknowledged writes.</summary>
    Task WritesContinue();

    /// <summary>Ends the writers, and checks that each node has all acknowledged writes. Returns how many.</summary>
    Task<int> AssertNothingIsLost();
}
