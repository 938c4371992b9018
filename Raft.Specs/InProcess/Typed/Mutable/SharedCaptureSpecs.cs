using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>An image has the state of its capture, whatever that shares with the machine.</summary>
public sealed class SharedCaptureSpecs : TestKit
{
    private const int Large = 600_000;

    public enum Kind { Array, NoSecondMachine, Subclass, LazySequence, View, Builder, Item, Akka }

    public static TheoryData<Kind> Kinds => [.. Enum.GetValues<Kind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_command_after_the_capture_is_not_in_the_image(Kind kind)
    {
        var bank = BankOf(kind);
        Deposit(bank);
        var image = bank.Capture();

        Deposit(bank);

        Assert.Equal(2, Deposit(Restored(image, BankOf(kind))));
    }

    [Fact]
    public void Nor_is_a_later_restore()
    {
        var bank = BankOf(Kind.Array);
        var empty = bank.Image();
        Deposit(bank);
        var image = bank.Capture();

        bank.Restore(empty);

        Assert.Equal(2, Deposit(Restored(image, BankOf(Kind.Array))));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_large_copy_is_checked_while_commands_go_on()
    {
        IStateMachine bank = ArrayBank(Large, all => [.. all]);
        var image = bank.Capture();

        Deposit(bank);

        Assert.Equal(1, Deposit(Restored(image, ArrayBank(Large, all => all))));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_large_state_that_changes_during_its_check_is_checked_before_the_next_command_from_then_on()
    {
        IStateMachine bank = ArrayBank(Large, all => all);
        var first = bank.Capture();
        Deposit(bank);
        var failure = Assert.Throws<UnrestorableStateException>(() => first.WriteTo(Stream.Null));
        Assert.Contains("deep copy", failure.Message);

        var second = bank.Capture();
        Deposit(bank);

        Assert.Equal(2, Deposit(Restored(second, ArrayBank(Large, all => all))));
    }

    [Fact]
    public void Commands_wait_for_the_serialization_and_the_leader_stays()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => BankOf(Kind.Array)), nodes: 3);
        var leader = cluster.WaitForLeader();
        var client = new TypedClient<Go, Go, long>(leader.Group());
        cluster.Wait(client.Execute(new Go(), Calls.Limit));
        leader.BackgroundDelay = TimeSpan.FromSeconds(3);

        var snapshot = leader.Group().Client.TakeSnapshot(Calls.Limit);
        cluster.Advance(TimeSpan.FromMilliseconds(100));
        var deposit = client.Execute(new Go(), Calls.Limit);
        cluster.Advance(TimeSpan.FromSeconds(2.5));

        Assert.False(deposit.IsCompleted);
        Assert.Equal((2, false), (cluster.Wait(deposit).Value, snapshot.IsCompleted));
        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(snapshot));
        Assert.Same(leader, cluster.WaitForLeader());
    }

    [Fact]
    public void A_snapshot_begins_after_its_batch_and_each_command_counts_once_after_a_restart()
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("bank", () => BankOf(Kind.Array)), 1, hocon: "raft.snapshot.every-entries = 7");
        var node = cluster.WaitForLeader();
        var client = new TypedClient<Go, Go, long>(node.Group());
        node.BackgroundDelay = TimeSpan.FromMilliseconds(10);
        for (var batch = 0; batch < 5; batch++)
            cluster.Wait(Task.WhenAll(Enumerable.Range(0, 10).Select(_ => client.Execute(new Go(), Calls.Limit))));
        cluster.Advance(TimeSpan.FromSeconds(1));
        var status = cluster.Wait(node.Group().Client.Status(Calls.Limit));
        Assert.InRange(status.SnapshotIndex, 8, 13);

        cluster.Restart(node);

        Assert.Equal(51, cluster.Wait(
            new TypedClient<Go, Go, long>(cluster.WaitForLeader().Group()).Execute(new Go(), Calls.Limit)).Value);
    }

    [Fact]
    public void Only_a_closed_type_proves_that_no_command_need_wait()
    {
        Type[] immutable =
        [
            typeof(long), typeof(string), typeof(Tree), typeof(ImmutableDictionary<string, Tree>), typeof((int, Guid?)),
            typeof(FrozenSet<string>), typeof(RaftMap<int, ImmutableArray<RaftBytes>>), typeof(Closed),
        ];
        Type[] open =
        [
            typeof(object), typeof(long[]), typeof(IReadOnlyList<long>), typeof(IImmutableList<long>), typeof(Open),
            typeof(ImmutableList<Account>), typeof(ImmutableArray<long>.Builder), typeof(ReadOnlyMemory<byte>),
            typeof(Books<long[]>), typeof(Func<long>), typeof(Lazy<long>), typeof(Balances), typeof(Facade),
        ];

        Assert.All(immutable, type => Assert.True(ImmutableTypes.Include(type), type.Name));
        Assert.All(open, type => Assert.False(ImmutableTypes.Include(type), type.Name));
        Assert.Null(((IStateMachine)new Holder<long>(0)).Abilities.FreezeCapture);
    }

    private static long Deposit(IStateMachine bank) => bank.Apply(bank.Write(new Go()));

    private static IStateMachine Restored(IMachineImage image, IStateMachine bank)
    {
        using var bytes = new MemoryStream();
        image.WriteTo(bytes);
        bank.Restore(new MemoryStream(bytes.ToArray()));
        return bank;
    }

    private static Bank<long[], long[]> ArrayBank(int size, Func<long[], long[]> capture, bool hasSecond = true) =>
        new(new(() => new long[size], all => ++all[0], capture, (all, from) => from.CopyTo(all, 0), hasSecond));

    private IStateMachine BankOf(Kind kind) => kind switch
    {
        Kind.Subclass => new Bank<Balances, Balances>(
            new(() => new() { [0] = 0 }, all => ++all[0], all => all, (all, from) => all[0] = from[0])),
        Kind.LazySequence => new Bank<long[], IEnumerable<long>>(
            new(() => [0], all => ++all[0], all => all.Select(one => one), (all, from) => all[0] = from.First())),
        Kind.View => new Bank<List<long>, IReadOnlyList<long>>(
            new(() => [0], all => ++all[0], all => all.AsReadOnly(), (all, from) => all[0] = from[0])),
        Kind.Builder => new Bank<ImmutableArray<long>.Builder, IList<long>>(new(
            ImmutableArray.Create(0L).ToBuilder, all => ++all[0], all => all, (all, from) => all[0] = from[0])),
        Kind.Item => new Bank<Account, ImmutableList<Account>>(
            new(() => new(), one => ++one.Balance, one => [one], (one, from) => one.Balance = from[0].Balance)),
        Kind.Akka => new AkkaBank(Sys),
        _ => ArrayBank(1, all => all, hasSecond: kind == Kind.Array),
    };

    private sealed record Tree(string Name, Tree? Left, ImmutableList<Tree> Others);

    private record Open(long Balance);

    private sealed record Closed(long Balance) : Open(Balance);

    private sealed record Books<T>(T Balances);

    private sealed class Balances : Dictionary<int, long>;

    private sealed class Account
    {
        public long Balance { get; set; }
    }

    private sealed class Facade
    {
        private static readonly Account Shared = new();

        public long Balance { get => Shared.Balance; set => Shared.Balance = value; }
    }

    private sealed record Ways<TLive, TPart>(
        Func<TLive> Create, Func<TLive, long> Deposit, Func<TLive, TPart> Capture, Action<TLive, TPart> Restore,
        bool HasSecond = true);

    private sealed class Bank<TLive, TPart>(Ways<TLive, TPart> ways) : TypedMachine<Go, Go, long, Books<TPart>>
    {
        private readonly TLive _live = ways.Create();

        protected override long Apply(CommandContext context, Go command) => ways.Deposit(_live);

        protected override long Query(Go query) => 0;

        protected override Books<TPart> Capture() => new(ways.Capture(_live));

        protected override void Restore(Books<TPart> state) => ways.Restore(_live, state.Balances);

        protected override Bank<TLive, TPart>? CreateEmpty() => ways.HasSecond ? new(ways) : null;
    }

    private sealed class AkkaBank(ActorSystem akka) : TypedMachine<object, Go, long, Account>(akka)
    {
        private Account _account = new();

        protected override long Apply(CommandContext context, object command) => ++_account.Balance;

        protected override long Query(Go query) => 0;

        protected override Account Capture() => _account;

        protected override void Restore(Account state) => _account = state;
    }
}
