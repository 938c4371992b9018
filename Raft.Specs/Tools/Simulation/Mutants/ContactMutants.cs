using Raft.Actors.Consensus;
using Raft.Specs.Pure.Core.Consensus;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the rules for slow links, and for links that work in one direction.</summary>
internal static class ContactMutants
{
    public static IEnumerable<Mutant> All => new Mutant[]
    {
        new("a follower takes the bytes of any peer for its leader's", nameof(Follower),
            "Replica.Leader == peer && now", "Replica.Leader is not null && now"),
        new("moving bytes keep a leader for ever", nameof(Contact), "< LongestMessage", "< TimeSpan.MaxValue"),
        new("a follower never learns that it is cut off", nameof(Contact), "_owedSince ??= now", "_owedSince = now"),
    }.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(ContactSpecs) });
}
