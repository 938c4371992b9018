using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>The events of a node with the previous version: they do not have the newer fields.</summary>
internal static class OldFormat
{
    /// <summary>The events as the previous version stores them.</summary>
    public static IReadOnlyList<RaftEvent> Of(IReadOnlyList<RaftEvent> events) =>
        [.. events.Select(e => e is EntriesAppended appended ? appended with { AfterTerm = 0, Committed = 0 } : e)];

    /// <summary>A record as a version without identities stores it.</summary>
    public static T WithoutHistory<T>(T record)
        where T : RaftEvent => (T)(RaftEvent)(record switch
        {
            NodeBootstrapped bootstrap => bootstrap with { StartIndex = null },
            EntriesAppended appended => appended with { History = null },
            LedgerSnapshot snapshot => snapshot with { History = null, Bootstrap = WithoutHistory(snapshot.Bootstrap) },
            _ => record,
        });
}
