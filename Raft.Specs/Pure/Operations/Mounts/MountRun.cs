using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Mounts;

/// <summary>One seed of the <see cref="MountOperator"/>.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Verdicts">Those of all its starts.</param>
/// <param name="Failure">The rule that was broken, or null.</param>
internal sealed record MountRun(int Seed, IReadOnlyList<JournalVerdict> Verdicts, string? Failure)
{
    public static MountRun Of(int seed, Action<string>? trace = null)
    {
        var random = new Random(unchecked((int)FieldHash.Empty.And(seed).Value));
        var site = new Site(random.Next(), new HashSet<Subject>(), trace, machines: random.Next(4) == 0 ? 5 : 3);
        var person = new MountOperator(site);
        try
        {
            person.Work();
            return new(seed, [.. person.Mounts.SelectMany(mount => mount.Verdicts)], null);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var text = failure is CheckFailed or InvariantViolation ? failure.Message : failure.ToString();
            trace?.Invoke(text);
            return new(seed, [], text);
        }
    }
}
