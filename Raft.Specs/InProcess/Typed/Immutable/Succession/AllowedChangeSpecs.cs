using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Typed;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.Rollout;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>No change that the table in changing.md allows raises an alarm.</summary>
public sealed class AllowedChangeSpecs
{
    [Theory]
    [InlineData("")]
    [InlineData(Reports)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_release_with_all_of_them_is_rolled_out_and_back(string hocon) =>
        RollOutAndBack(() => new Before(), () => new After(), new Before.Order(2, Before.Size.Large), hocon);

    [Fact]
    public void An_addition_may_change_the_function_of_its_own_hash() =>
        RollOutAndBack(() => new Hashed(), () => new HashedWithTips(), new Cafe.Sell(), "");

    [Fact]
    public void A_successor_may_have_another_kind_of_hash() =>
        RollOutAndBack(() => new Hashed(), () => new Cafe.Successor(10), new Cafe.Sell(), "");

    private static void RollOutAndBack(
        Func<RaftMachine> old, Func<RaftMachine> next, IAnyRaftCommand command, string hocon)
    {
        using var rollout = new Rollout(old, hocon: hocon);
        var bytes = old().Handlers.WriteCommand(command);
        foreach (var release in new[] { next, old })
        {
            foreach (var node in rollout.Nodes)
            {
                Assert.IsType<Actors.Protocol.CommandAnswer.Committed>(
                    rollout.Cluster.Wait(node.Group().Client.Execute(bytes, TimeSpan.FromSeconds(30))));
                rollout.Settle();
                Assert.NotNull(node.ImagesOf("cafe").Mark!.Digest!.Sample);
                Assert.Empty(rollout.Nodes.SelectMany(ProblemsOf));

                rollout.Deploy(release, node);

                Assert.Empty(rollout.Nodes.SelectMany(ProblemsOf));
            }
        }
    }

    private sealed class Hashed() : Cafe(10), IHashedState
    {
        public ulong StateHash => (ulong)State + 1;
    }

    private sealed class HashedWithTips() : Cafe.WithTips(10), IHashedState
    {
        public ulong StateHash => (ulong)State + 2;
    }

    private sealed class Before : RaftMachine<Before.Book>
    {
        public Before()
            : base(new(0, []))
        {
            Command((Order order) =>
            {
                StartTimer($"again {State.Cups}", TimeSpan.FromHours(1), order);
                Emit(new Brew(order.Cups));
                return State = new(State.Cups + order.Cups, State.BySize.SetItem(order.Size, order.Cups));
            });
            Effect((Brew _, RaftEffectRun _) => Task.FromResult<IAnyRaftCommand?>(null));
            Query((Cafe.Takings _) => (long)State.Cups);
        }

        public enum Size
        {
            Small,
            Large,
        }

        public sealed record Book(int Cups, RaftMap<Size, int> BySize);

        [RaftType("allowed-order")] public sealed record Order(int Cups, Size Size) : IRaftCommand<Book>;

        [RaftType("allowed-brew")] public sealed record Brew(int Cups) : IRaftEffect;
    }

    /// <summary>
    /// Renames classes, properties and an enum value. Adds properties, an enum value, a command and a version of one.
    /// Changes a delay, an effect's handler and a query.
    /// </summary>
    private sealed class After : RaftMachine<After.Ledger>
    {
        public After()
            : base(new(0, []))
        {
            Command((Purchase order) =>
            {
                StartTimer($"again {State.Mugs}", TimeSpan.FromHours(2), order);
                Emit(new Prepare(order.Mugs));
                return State = new(State.Mugs + order.Mugs, State.BySize.SetItem(order.Size, order.Mugs), order.Sugar);
            });
            Command((FreePurchase _) => State);
            Command((Cafe.Tip _) => 1L);
            Effect((Prepare _, RaftEffectRun _) => Task.FromResult<IAnyRaftCommand?>(null), concurrency: 1);
            Query((Cafe.Takings _) => State.Mugs * 3L);
        }

        public enum Volume
        {
            Small,
            [JsonStringEnumMemberName("Large")] Grande,
            [Since(2)] Huge,
        }

        public sealed record Ledger(
            [property: JsonPropertyName("Cups")] int Mugs, RaftMap<Volume, int> BySize, [Since(2)] int Sugar = 1);

        [RaftType("allowed-order")]
        public sealed record Purchase(
            [property: JsonPropertyName("Cups")] int Mugs, Volume Size, [Since(2)] int Sugar = 1)
            : IRaftCommand<Ledger>;

        [RaftType("allowed-order", Version = 2)] public sealed record FreePurchase : IRaftCommand<Ledger>;

        [RaftType("allowed-brew")] public sealed record Prepare(int Cups) : IRaftEffect;
    }
}
