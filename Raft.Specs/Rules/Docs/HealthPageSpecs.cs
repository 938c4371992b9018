using Raft.Actors.Protocol;

namespace Raft.Specs.Rules.Docs;

/// <summary>
/// The manual's verdicts come from <see cref="HostHealth"/>. With <c>RAFT_DOCS=write</c> these specs write them. Review
/// the difference, because deployments depend on each one.
/// </summary>
public sealed class HealthPageSpecs
{
    private const string Health = "Raft.Actors/docs/health.md", Troubleshooting = "Raft.Host/docs/troubleshooting.md";
    private const string OfShards = "Raft.Actors/docs/shard-health.md";
    private const Blockers Leaderless = Blockers.NoLeader | Blockers.NoLeaderForLong | Blockers.NotReplayed;

    private static readonly NodeId Self = new("node-1");

    [Fact]
    public void The_table_of_a_group_has_the_verdicts_of_the_rule()
    {
        (string Situation, HealthFacts Facts)[] rows =
        [
            ("the node is in touch with its leader, and has caught up", new(Self, [])),
            ("it knows of a problem that leaves it working, such as a slow disk", With(ProblemCode.DiskSlow)),
            ("it is cut off, and other members answer for it", With(ProblemCode.CutOff)),
            ("it finds no leader", With(ProblemCode.NoLeader) with { OthersServe = false }),
            ("it has stopped, and other members answer for it", Stopped(StopCause.Failure)),
            ("a release has added the group, which answers nothing until its bootstrap",
                With(ProblemCode.NotFounded) with { IsNewBesideHistory = true, OthersServe = false }),
        ];

        Expect(Health, "group", ["situation", "`live`", "`ready`", "`serving`"], rows.Select(row => (string[])
            [row.Situation, .. Enum.GetValues<HealthProbe>().Select(probe => Verdict(probe, row.Facts))]));
    }

    [Fact]
    public void The_table_of_a_set_has_the_verdicts_of_the_rule()
    {
        var (young, old) = (TimeSpan.FromSeconds(59), TimeSpan.FromSeconds(61));
        var starting = With(ProblemCode.Starting) with { StartingFor = old };
        (string Situation, HealthFacts Facts)[] rows =
        [
            ("has worked, and is now slow or has no leader", With(ProblemCode.NoLeader)),
            ("has worked, and has stopped because of a command", Stopped(StopCause.NewEntry)),
            ("has stopped because the journal failed or the disk hung, which a restart can cure",
                Stopped(StopCause.Storage)),
            ("runs on other hosts, and has no leader",
                With(ProblemCode.NoLeader) with { IsElsewhere = true, OthersServe = false }),
            ("has not caught up, in the first minute after the start",
                starting with { StartingFor = young, Serving = new(Leaderless) }),
            ("still receives data after that minute", starting with { Serving = new(Blockers.Behind) }),
            ("still reads its disk after that minute", starting with { Serving = Serving.Starting }),
            ("hangs in its replay after that minute, while other hosts serve it",
                starting with { Serving = new(Leaderless), IsHanging = true }),
            ("runs, but has no leader after that minute",
                With(ProblemCode.NoLeader) with { StartingFor = old, Serving = new(Leaderless) }),
            ("has lost its disk, and gets no data after that minute",
                With(ProblemCode.DiskLost) with
                {
                    StartingFor = old, Serving = new(Blockers.OtherDisk | Blockers.Behind | Blockers.NotReplayed),
                }),
            ("repairs its state since the start",
                With(ProblemCode.Repairing) with { StartingFor = young, Serving = new(Blockers.Repairing) }),
            ("has stopped at the start, because its data is damaged",
                Stopped(StopCause.Damage) with { StartingFor = young }),
            ("has failed at the start for any other reason, such as a renamed property",
                Stopped(StopCause.Failure) with { StartingFor = old }),
            ("has tables that this release would misread",
                With(ProblemCode.TablesIncompatible) with { Serving = new(Blockers.Incompatible) }),
            ("is placed, and this release is too old for it or has deleted its class", With(ProblemCode.WrongRelease)),
            ("is placed and lacks a working replica, and this host has started empty; there is no time limit",
                With(ProblemCode.AwaitsRebuild)),
        ];

        Expect(
            OfShards, "set", ["one shard, while the others work", "code", "`live`", "`ready`"],
            from row in rows
            let own = row.Facts with { Shard = "bank-1", NeedsEvidence = true }
            let shards = new HealthFacts[] { own, new(Self, [], Shard: "bank-2", NeedsEvidence: true) }
            let code = HostHealth.Of(HealthProbe.Ready, shards).Codes.Single()
            select new[]
            {
                row.Situation, $"`{code}`", Verdict(HealthProbe.Live, shards), Verdict(HealthProbe.Ready, shards),
            });
    }

    /// <summary>The meaning of a code is written by hand, in a row of either table.</summary>
    [Fact]
    public void Each_code_is_in_the_table_of_its_verdict_with_its_severity()
    {
        var written = Document.At(Troubleshooting).Text.Split('\n')
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", _, "critical" or "warning", _, ""]).ToList();
        Assert.Equal(
            Enum.GetValues<ProblemCode>().Select(code => $"`{code.Name()}`").Order(),
            written.Select(cells => cells[1]).Order());

        foreach (var table in from cells in written
                              let facts = With(ProblemCodes.Find(cells[1].Trim('`'))!.Value)
                              group new[] { cells[1], facts.Problems[0].Severity, cells[3] }
                                  by HostHealth.Of(HealthProbe.Ready, facts).Status == HealthLevel.Unhealthy)
            Expect(Troubleshooting, table.Key ? "unready" : "ready", ["code", "severity", "meaning"], table);
    }

    private static HealthFacts With(ProblemCode code) =>
        new(Self, [new(new(code, Self, "A problem."), "", null)], OthersServe: true);

    private static HealthFacts Stopped(StopCause cause) => With(ProblemCode.NodeStopped) with { Stop = cause };

    private static string Verdict(HealthProbe probe, params HealthFacts[] nodes) =>
        $"`{HostHealth.Of(probe, nodes).Status}`";

    private static void Expect(string page, string table, string[] headings, IEnumerable<string[]> rows) =>
        GeneratedTable.Expect<HealthPageSpecs>(page, table, headings, rows);
}
