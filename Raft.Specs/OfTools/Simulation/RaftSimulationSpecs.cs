using System.Text;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Testing;

namespace Raft.Specs.OfTools.Simulation;

/// <summary>The simulation finds the usual mistakes in state machines, and its message names the broken rule.</summary>
public sealed class RaftSimulationSpecs : TestKit
{
    private static readonly string[] Names = ["ana", "bob", "eve", "joe"];
    private static readonly int Seeds = SpecRun.NightlySize(usual: 10, all: 50);

    [Theory]
    [InlineData(Mistake.Clock, "Apply is not deterministic")]
    [InlineData(Mistake.StaticField, "The machine uses something besides the commands")]
    [InlineData(Mistake.UnorderedSnapshot, "The same state gives different snapshots")]
    [InlineData(Mistake.LostField, "The snapshot lacks a part of the state")]
    [InlineData(Mistake.LocalAnswers, "Query does not depend on the state alone")]
    [InlineData(Mistake.QueryWrites, "Query changes the state")]
    [InlineData(Mistake.Throws, "Apply throws a KeyNotFoundException at Move { Name = ")]
    [InlineData(Mistake.Overdraft, "The invariant does not hold after Move { Name = ")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    internal void A_mistake_in_the_machine_is_found_and_named(Mistake mistake, string named)
    {
        var failure = Assert.Throws<RaftSimulationException>(() => Run(mistake, seeds: 200));

        Assert.Contains(named, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_image_that_changes_with_its_machine_is_found_and_named() => Assert.Contains(
        "What Capture returns changes",
        Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Run(() => new OwnImage(), _ => new byte[1], _ => new byte[1], seeds: 200)).Message,
        StringComparison.Ordinal);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_failed_seed_fails_again_alone_with_the_same_message()
    {
        var failure = Assert.Throws<RaftSimulationException>(() => Run(Mistake.LostField, seeds: 200));
        var seed = int.Parse(failure.Message.Split("firstSeed: ")[1].Split(',')[0], null);

        var again = Assert.Throws<RaftSimulationException>(() => Run(Mistake.LostField, seeds: 1, seed));

        Assert.Equal(failure.Message, again.Message);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_machine_without_mistakes_passes() => Run(Mistake.None, seeds: Seeds);

    [Fact]
    public void The_key_value_machine_passes() => RaftSimulation.Run(
        () => new KeyValueMachine(),
        random => KeyValueCodec.Encode(Write(Names[random.Next(4)], random)),
        random => KeyValueCodec.Encode(new KeyValueQuery.Get(Names[random.Next(4)])),
        machine => Assert.InRange(machine.Count, 0, Names.Length),
        seeds: Seeds);

    [Fact]
    public void The_key_value_machine_passes_with_transactions_leases_and_compactions() => RaftSimulation.Run(
        () => new KeyValueMachine(),
        random => KeyValueCodec.Encode(Draw(random)),
        _ => KeyValueCodec.Encode(new KeyValueQuery.Range(new RangeRead(KeyRange.All))),
        machine => Assert.All(
            machine.Capture().GroupBy(item => item.Key[..^1]),
            name => Assert.Equal(
                (2, 1), (name.Count(), name.Select(item => (item.Index, item.Value.Span[0])).Distinct().Count()))),
        seeds: Seeds);

    [Fact]
    public void An_image_that_cannot_be_written_is_reported()
    {
        var failure = Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Run(() => new Unwritable(), _ => default, seeds: 1));

        Assert.Contains(
            "The image's WriteTo throws a NotSupportedException", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_that_is_not_new_is_refused()
    {
        var shared = new KeyValueMachine();

        var failure = Assert.Throws<ArgumentException>(() => RaftSimulation.Run(() => shared, _ => default));

        Assert.StartsWith("it must return a new machine each time", failure.Message, StringComparison.Ordinal);
    }

    // Each transaction writes or deletes both keys of a name.
    private static KeyValueCommand Draw(Random random)
    {
        var name = Names[random.Next(4)];
        byte[] one = [.. Encoding.UTF8.GetBytes(name), 1], other = [.. Encoding.UTF8.GetBytes(name), 2];
        var value = new[] { (byte)random.Next(256) };
        return random.Next(9) switch
        {
            0 => new KeyValueCommand.Compact(random.Next(200)),
            1 => new KeyValueCommand.Grant(random.Next(3), random.Next(1000, 5000)),
            2 => new KeyValueCommand.Renew([1, 2]),
            3 => new KeyValueCommand.Revoke(random.Next(1, 3)),
            4 => new KeyValueCommand.EndLeases(),
            5 => new KeyValueCommand.Execute(Transaction.Of(new Operation.Delete(KeyRange.Prefix(name)))),
            _ => new KeyValueCommand.Execute(new Transaction(
                [Condition.IsAt(one, 0)],
                [new Operation.Put(one, value) { Lease = 1 }, new Operation.Put(other, value) { Lease = 1 }],
                [new Operation.Put(one, value), new Operation.Put(other, value)])),
        };
    }

    private static KeyValueCommand Write(string key, Random random) => random.Next(3) switch
    {
        0 => new KeyValueCommand.Put(key, new[] { (byte)random.Next(256) }),
        1 => new KeyValueCommand.CompareAndPut(key, new[] { (byte)random.Next(256) }, random.Next(2)),
        _ => new KeyValueCommand.Delete(key),
    };

    private void Run(Mistake mistake, int seeds, int firstSeed = 1) => RaftSimulation.Run(
        () => new Accounts(Sys, mistake),
        random =>
        {
            Accounts.Drawn++;
            return new Move(Names[random.Next(4)], random.Next(-20, 30));
        },
        random => new Total(Names[random.Next(4)]),
        state => Assert.All(state.Amounts, amount => Assert.True(amount.Value > 0, $"{amount.Key} has {amount.Value}")),
        seeds,
        firstSeed);
}

internal enum Mistake
{
    None,
    Clock,
    StaticField,
    UnorderedSnapshot,
    LostField,
    LocalAnswers,
    QueryWrites,
    Throws,
    Overdraft,
}

internal sealed record Move(string Name, long Amount);

internal sealed record Total(string Name);

internal sealed record Answer(long Amount, long Moves);

internal sealed record AccountsState(Dictionary<string, long> Amounts, long Moves);

/// <summary>Amounts by name. A name without an amount is deleted.</summary>
internal sealed class Accounts(ActorSystem system, Mistake mistake)
    : TypedMachine<Move, Total, Answer, AccountsState>(system)
{
    /// <summary>Increases while the cluster runs, and stays the same during the review of the machines.</summary>
    [ThreadStatic]
    internal static int Drawn;

    private readonly Dictionary<string, long> _answered = [];
    private Dictionary<string, long> _amounts = [];
    private long _moves;

    protected override Answer Apply(CommandContext context, Move move)
    {
        var old = mistake == Mistake.Throws ? _amounts[move.Name] : _amounts.GetValueOrDefault(move.Name);
        var amount = Math.Max(mistake == Mistake.Overdraft ? -5 : 0, old + move.Amount);
        _moves += mistake switch
        {
            Mistake.Clock => DateTime.UtcNow.Ticks,
            Mistake.StaticField => Drawn,
            _ => 1,
        };
        if (amount == 0)
            _amounts.Remove(move.Name);
        else
            _amounts[move.Name] = amount;
        return new Answer(amount, _moves);
    }

    protected override Answer Query(Total query)
    {
        var amount = _amounts.GetValueOrDefault(query.Name);
        if (mistake == Mistake.QueryWrites)
            _moves++;
        if (mistake == Mistake.LocalAnswers && !_answered.TryAdd(query.Name, amount))
            amount = _answered[query.Name];
        return new Answer(amount, _moves);
    }

    protected override AccountsState Capture() => mistake switch
    {
        Mistake.UnorderedSnapshot => new AccountsState(new(_amounts), _moves),
        Mistake.LostField => new AccountsState(Sorted(), 0),
        _ => new AccountsState(Sorted(), _moves),
    };

    protected override void Restore(AccountsState state) => (_amounts, _moves) = (state.Amounts, state.Moves);

    private Dictionary<string, long> Sorted() => new(_amounts.OrderBy(amount => amount.Key, StringComparer.Ordinal));
}

internal sealed class OwnImage : IStateMachine, IMachineImage
{
    private byte _count;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => new[] { ++_count };

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => new[] { _count };

    public IMachineImage Capture() => this;

    public void Restore(Stream image) => _count = (byte)image.ReadByte();

    public void WriteTo(Stream target) => target.WriteByte(_count);
}

internal sealed class Unwritable : IStateMachine, IMachineImage
{
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

    public IMachineImage Capture() => this;

    public void Restore(Stream image)
    {
    }

    public void WriteTo(Stream target) => throw new NotSupportedException();
}
