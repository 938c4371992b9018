using Raft.Actors.Machines;
using Raft.Specs.InProcess.Analyzers;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>The simulation and the analyzer, as the author of a machine with tables uses them.</summary>
public sealed class TableTestKitSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_simulation_accepts_random_handlers_and_checks_an_invariant()
    {
        RaftSimulation.Run(Machine, Command, random => new Show(random.Next(9)), new AtMost(9), seeds: 3);

        var failed = Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Run(Machine, Command, invariant: new AtMost(0), seeds: 3));
        Assert.Contains("returns false", failed.Message);

        static RaftTableMachine Machine() => Release(
            _ => Guid.NewGuid(), (release, users) => release.Answers((AtMost limit) => users.Count <= limit.Rows));
    }

    [Fact]
    public void A_simulated_upgrade_fails_for_a_renamed_property()
    {
        var failed = Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Upgrade(First, Command, Misnamed, Command, seeds: 1));
        Assert.Contains("'users.Email'", failed.Message);
    }

    [Fact]
    public void A_simulated_upgrade_rolls_a_migration_out_and_back_and_completes_it() =>
        RaftSimulation.Upgrade(First, Command, Migrating, Command, seeds: 1);

    [Fact]
    public Task The_analyzer_warns_of_IO_and_of_state_in_fields_and_not_of_clocks_or_random_values() =>
        AnalyzedCode.Check("""
            public sealed class Shop : RaftTableMachine
            {
                private static int _all;
                private int _own = 1;

                public Shop(TimeProvider time)
                {
                    var items = Table<Guid, string>("items");
                    var (seen, rate) = (new List<int>(), 0);
                    var configured = File.ReadAllText("rate");
                    rate = 5;
                    Command((Do command) =>
                    {
                        items.Set(Guid.NewGuid(), $"{time.GetUtcNow()} {Random.Shared.Next(rate)} {configured}");
                        items.Set(default, Environment.MachineName + DateTime.Now);
                        Save();
                        _all++; // RAFT007
                        _own++; // RAFT007
                        seen.Add(command.Number); // RAFT007
                    });
                    Query((Ask _) => items.Remove(default) ? 1 : items.Count); // RAFT011
                    Effect((Mail _, RaftEffectRun _) => File.WriteAllTextAsync("a", $"{items.Count}")); // RAFT012
                }

                private static void Save() => File.Delete("a"); // RAFT005
            }
            """);

    private static Put Command(Random random) => new(random.Next(9), $"user@{random.Next()}");

    [RaftType("at-most")]
    private sealed record AtMost(int Rows) : IRaftQuery<bool>;
}
