using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>How a run with a slip has ended.</summary>
internal enum SlipOutcome
{
    /// <summary>All members are ready, and have the promised writes.</summary>
    Harmless,

    /// <summary>A command has failed, or a node does not serve, and the cause is named.</summary>
    Noticed,

    /// <summary>Something is lost or repeated in silence, after one of <see cref="Runbooks.Unnoticeable"/>.</summary>
    Unnoticeable,

    Failed,
}

/// <summary>
/// One seed of the slips: a runbook with one slip. Afterwards either all writes that the runbook promises can be read,
/// or a command has failed or a node is unready, with a message that names the cause. Positions must not repeat.
/// </summary>
/// <param name="Seed">The seed. Consecutive seeds go through all cases.</param>
/// <param name="Case">The slip.</param>
/// <param name="Outcome">How the run has ended.</param>
/// <param name="Message">What the operator was told, or the rule that was broken.</param>
internal sealed record SlipRun(int Seed, SlipCase Case, SlipOutcome Outcome, string Message)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(12);

    // "No leader is known" is not among them: it is a symptom.
    private static readonly string[] Causes =
    [
        "in use by another node", "is not empty", "could not find the file", "the backup is damaged", "the clock says",
        "the journal is empty", "has no data: recover from another node", "is not a member of a cluster yet",
        "has the data of the node", "unfinished restore", "another history", "has lost its disk", "was removed",
        "another member has the data", "all of raft.members run and are empty", "waits until a majority",
        "waits until a cluster adds it", "no recent round trip", "at another address",
        "no cluster by itself", "waits for raft bootstrap", "is not new", "does not respond for", "has not said what",
        "Correct raft.node",
        "has lost its last entries", "differs from the majority", "first transfer leadership",
        "is already getting another state", "is not a command", "is applied: it is in a snapshot",
    ];

    /// <summary>Runs many seeds on all processors, and returns them in order.</summary>
    public static IEnumerable<SlipRun> Of(IEnumerable<int> seeds, bool byOrder) =>
        seeds.Chunk(100).SelectMany(some => some.AsParallel().AsOrdered().Select(seed => Of(seed, null, byOrder)));

    /// <summary>Runs one seed. By order, all nodes have <c>raft.founders = none</c>.</summary>
    public static SlipRun Of(int seed, Action<string>? trace = null, bool byOrder = false)
    {
        var cases = byOrder ? Runbooks.CasesByOrder : Runbooks.Cases;
        var slip = cases[seed % cases.Count];
        var random = new Random(unchecked((int)FieldHash.Empty.And(seed).Value));
        HashSet<Subject> features = [random.Next(2) == 0 ? Subject.Memory : Subject.Disk];
        features.UnionWith(Runbooks.FeaturesOf(slip.Runbook));
        if (random.Next(Runbooks.AllowsAutopilot(slip.Runbook) ? 3 : 2) is > 0 and var start)
            features.Add(start == 1 ? Subject.AllFounders : Subject.Autopilot);
        trace?.Invoke($"seed {seed}: {slip}; {string.Join(", ", features)}");
        var (outcome, message) = Run(new Site(random.Next(), features, trace, needsBootstrap: byOrder), slip);
        if (outcome != SlipOutcome.Harmless && slip.Slip == Slip.None)
            outcome = SlipOutcome.Failed;
        trace?.Invoke($"{outcome}: {message}");
        return new SlipRun(seed, slip, outcome, message);
    }

    private static (SlipOutcome, string) Run(Site site, SlipCase slip)
    {
        try
        {
            var shell = new Shell(site);
            if (site.Has(Subject.Autopilot))
                new SiteAutopilot(site).Start();
            shell.Prepare(Runbooks.AllowsEarlierRestore(slip.Runbook));
            Follow(site, shell, slip);
            return Judge(site, shell, slip);
        }
        catch (Exception refused) when (refused is CommandRefused or InvalidDataException)
        {
            return (NamesCause(refused.Message) ? SlipOutcome.Noticed : SlipOutcome.Failed, refused.Message);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return (SlipOutcome.Failed, failure is CheckFailed or InvariantViolation ? failure.Message : $"{failure}");
        }
    }

    private static void Follow(Site site, Shell shell, SlipCase slip)
    {
        var steps =
            (site.NeedsBootstrap ? Runbooks.ByOrder : Runbooks.All).Single(book => book.Name == slip.Runbook).Steps
            .Select(step => (Step: step, Slip: step.Name == slip.Step ? slip.Slip : Slip.None)).ToList();
        if (steps.FindIndex(one => one.Slip == Slip.Repeat) is >= 0 and var at)
            steps.Insert(site.Coin() ? at + 1 : steps.Count, steps[at]);
        foreach (var (step, made) in steps.Where(one => one.Slip != Slip.Skip))
        {
            site.Cluster.Say($"the operator: {step.Name}{(made == Slip.None ? "" : $" ({made})")}");
            step.Do(shell, made);
            site.Run(site.Pick([20, 2000]));
        }
    }

    private static (SlipOutcome, string) Judge(Site site, Shell shell, SlipCase slip)
    {
        var isWhole = site.Reaches(
            () => shell.Members.TrueForAll(one => one.Running is { } node && IsReady(node) && HasWrites(node))
                && shell.Put() is not null,
            Patience);
        if (!isWhole)
            shell.Put();
        var isExcused =
            Runbooks.Unnoticeable.Contains(slip) && !(site.NeedsBootstrap && Runbooks.AllEmpty.Contains(slip));
        var silent = isExcused ? SlipOutcome.Unnoticeable : SlipOutcome.Failed;
        if (shell.HasRepeatedPosition)
            return (silent, "a write has got a position that clients had seen before");
        if (isWhole)
            return (SlipOutcome.Harmless, "");
        var running = shell.Members.Select(one => one.Running).OfType<Server>().ToList();
        if (running.Select(node => node.Status.Problem()).FirstOrDefault(NamesCause) is { } problem)
            return (SlipOutcome.Noticed, problem);
        if (running.Find(node => IsReady(node) && !HasWrites(node)) is { } lacking)
            return (silent, $"{lacking.Id} is ready, and lacks the acknowledged {shell.Promised}");
        if (running.Count < shell.Members.Count)
            return (SlipOutcome.Noticed, "a node does not run");
        // A node cannot know that it has missed its removal. raft status sees it, because it asks all nodes.
        var problems = new GroupProblems(null).Of([.. running.Select(node => node.Status)]);
        return problems.FirstOrDefault(one => one.Code == ProblemCode.MemberRemoved) is { } removed
            ? (SlipOutcome.Noticed, removed.Symptom.Sentence)
            : (SlipOutcome.Failed,
                $"no node names the cause: {string.Join(" ", running.Select(node => node.Status.Problem()))}");

        bool HasWrites(Server node) => node.State.Includes(shell.Promised) && !Server.HasWrongValue(node.Node.Machine);

        static bool IsReady(Server node) => node.Node.State!.Serving.IsReady;
    }

    private static bool NamesCause(string? message) =>
        Causes.Any(cause => message?.Contains(cause, StringComparison.Ordinal) == true);
}
