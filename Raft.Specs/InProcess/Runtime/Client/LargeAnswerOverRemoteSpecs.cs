using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Driver;
using static Raft.Specs.Pure.Driver.LargeAnswerWorld;

namespace Raft.Specs.Library.Node;

/// <summary>A leader, a follower and a client without a node, in three actor systems with Akka.Remote.</summary>
public sealed class LargeAnswerOverRemoteSpecs : TestKit, IAsyncLifetime
{
    // More than a session stores.
    private const int Size = 9 << 20;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("large");
    private readonly List<ActorSystem> _systems = [];

    [Theory]
    [InlineData("4MiB", "32000b", "")]
    [InlineData("64000b", "4MiB", "a secret of sixteen bytes")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Every_caller_gets_the_whole_answer_or_a_true_one(string nodeFrame, string frame, string secret)
    {
        var (a, b, c) = (System(nodeFrame, secret), System(nodeFrame, secret), System(frame, secret));
        var (leader, follower) = (Start(a, "a", a), Start(b, "b", a));
        var members = new[] { MemberOf("a", a), MemberOf("b", b) };
        Assert.IsType<CommandAnswer.Committed>(
            await leader.Client.Order(new ChangeMembership(members, [members[0].Node]), MaxWait));
        var remote = RaftClient.Connect(c, "big", AddressOf(b));
        var node = ((ExtendedActorSystem)c).Provider.ResolveActorRef($"{AddressOf(b)}/user/raft-big/node");
        var relayed = GatewaySpecs.ClientOf(c, c.ActorOf(Props.Create(() => new AsksForRelay(node))));

        foreach (var client in new[] { follower.Client, remote, relayed })
        {
            var done = Assert.IsType<CommandAnswer.Committed>(await client.Execute(Command(Size), MaxWait));
            var read = Assert.IsType<ReadAnswer.Value>(await client.Read(Read(Size), MaxWait));
            var failed = Assert.IsType<CommandAnswer.Failed>(await client.Execute(Command(-5_000_000), MaxWait));
            Assert.True(done.Result.Span.SequenceEqual(ResultOf(Size).Span));
            Assert.True(read.Result.Span.SequenceEqual(ResultOf(Size).Span));
            Assert.Equal(5_000_000, failed.Reason.Length);
        }

        foreach (var client in new[] { follower.Client, remote })
            Assert.Contains("maximum-frame-size", Assert.IsType<CommandAnswer.Refused>(
                await client.Execute(new byte[5 << 20], MaxWait)).Reason);

        var probe = CreateTestProbe(c);
        probe.Send(node, new ClientCall(1, Command(1), 60_000) { WantsRelay = true });
        await probe.ExpectMsgAsync<ClientReturn>(MaxWait);
        Assert.Equal(AddressOf(b), probe.LastSender.Path.Address);
        Assert.Contains("was applied", Assert.IsType<CommandAnswer.Unknown>(
            await node.Ask<CommandAnswer>(Command(Size), MaxWait)).Reason);
        Assert.IsType<ReadAnswer.Unavailable>(await node.Ask<ReadAnswer>(Read(Size), MaxWait));
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(
            system => CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance)));
        _folder.Dispose();
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static Member MemberOf(string name, ActorSystem system) =>
        new(new NodeId(name), $"127.0.0.1:{AddressOf(system).Port}");

    private static RaftGroup Start(ActorSystem system, string name, ActorSystem first)
    {
        var config = ConfigurationFactory.ParseString($"node = {name}")
            .WithFallback(system.Settings.Config.GetConfig("raft"));
        var settings = RaftSettings.Create(config) with
        {
            InitialConfiguration = system == first
                ? ClusterConfiguration.Of([MemberOf(name, system)])
                : ClusterConfiguration.Empty,
        };
        return RaftGroups.For(system).Start("big", settings, () => new Sized());
    }

    private ActorSystem System(string frame, string secret)
    {
        var files = Path.Combine(_folder.Path, $"{_systems.Count}").Replace('\\', '/');
        _systems.Add(ActorSystem.Create("large", ConfigurationFactory.ParseString($$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = {{frame}} }
            raft {
              journal.connection-string = "Data Source={{files}}-journal.db"
              snapshots.connection-string = "Data Source={{files}}-snapshots.db"
              secret.text = "{{secret}}"
              max-command-size = 8KiB, batch.max-size = 8KiB, snapshot.chunk-size = 8KiB
            }
            """).WithFallback(RaftSettings.DefaultConfig())));
        return _systems[^1];
    }

    private sealed class AsksForRelay(IActorRef node) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            node.Forward((ClientCall)message with { WantsRelay = true });
    }

    /// <summary>Answers as in <see cref="LargeAnswerWorld"/>. A negative size is that of a failure's reason.</summary>
    private sealed class Sized : IStateMachine, IMachineImage
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => Query(command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
            BitConverter.ToInt32(query.Span) is var size && size >= 0
                ? ResultOf(size)
                : throw new CommandFailedException(new string('x', -size));

        public IMachineImage Capture() => this;

        public void Restore(Stream image)
        {
        }

        public void WriteTo(Stream target)
        {
        }
    }
}
