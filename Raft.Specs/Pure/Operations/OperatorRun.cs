using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Persistence;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>One seed of the operator's simulation.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Met">Its features, and the operations that were carried out.</param>
/// <param name="Failure">The rule that was broken, or null.</param>
internal sealed record OperatorRun(int Seed, IReadOnlySet<Subject> Met, string? Failure)
{
    private static readonly Subject[] All = Enum.GetValues<Subject>();

    /// <summary>Runs many seeds on all processors, and returns them in order.</summary>
    public static IEnumerable<OperatorRun> Of(IEnumerable<int> seeds, bool hasJournal = false) =>
        seeds.Chunk(100).SelectMany(some => some.AsParallel().AsOrdered().Select(seed => Of(seed, null, hasJournal)));

    public static OperatorRun Of(int seed, Action<string>? trace = null, bool hasJournal = false)
    {
        var random = new Random(unchecked((int)FieldHash.Empty.And(seed).Value));
        HashSet<Subject> features =
        [
            random.Next(2) == 0 ? Subject.Memory : Subject.Disk,
            .. All.Where(subject => subject is > Subject.Disk and < Subject.Add && random.Next(2) == 0),
        ];
        using var journal = hasJournal ? new SimulatedJournal(seed) : null;
        if (hasJournal)                         // it is always on the disk, and has one version
            features = [Subject.Disk, .. features.Except([Subject.Memory, Subject.MixedLevels])];
        trace?.Invoke($"seed {seed}: {string.Join(", ", features)}");
        HashSet<Subject> met = [.. features];
        try
        {
            Operate(new Site(random.Next(), features, trace, journal), met);
            return new OperatorRun(seed, met, journal?.Review(null));
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var text = failure is CheckFailed or InvariantViolation ? failure.Message : failure.ToString();
            trace?.Invoke(text);
            return new OperatorRun(seed, met, text);
        }
    }

    private static void Operate(Site site, HashSet<Subject> met)
    {
        var (runbook, clients) = (new Runbook(site), new SiteClients(site));
        var person = new Operator(site, runbook, clients);
        clients.Start();
        if (site.Has(Subject.Autopilot))
            new SiteAutopilot(site).Start();
        person.Bootstrap();
        // With only some kinds of operations in a run, those few meet in more orders.
        List<Subject> kinds =
        [
            Subject.Outage, Subject.Outage, .. All.Where(subject => subject >= Subject.Add && site.Coin()),
            .. Enumerable.Repeat(Subject.MixedLevels, site.Has(Subject.MixedLevels) ? 3 : 0),
        ];
        for (var left = site.Random.Next(6, 14); left > 0; left--)
        {
            site.Run(site.Pick([30, 1500]));
            var operation = site.Pick(kinds);
            if (person.Do(operation))
                met.Add(operation);
        }

        runbook.Mend();
        var members = runbook.Members.Members.Keys.Select(node => site[node]).ToList();
        if (members.Find(server => server.IsWrong) is { } wrong)
            site.Await("a reset", () => !wrong.IsWrong || site.Ask(wrong, new ResetState(wrong.Id)) is null);
        var promised = site.Promised;
        site.Await("a write on all members", () => site.Promised != promised
            && members.All(server => !server.IsWrong && server.State.Includes(promised)));
    }
}
