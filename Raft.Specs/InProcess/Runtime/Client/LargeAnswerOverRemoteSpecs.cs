using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Pure.Core.Driver;
using static Raft.Specs.Pure.Core.Driver.LargeAnswerWorld;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>A leader, a follower and a client without a node, in three actor systems with Akka.Remote.</summary>
public sealed class LargeAnswerOverRemoteSpecs : TestKit
{
    // More than a session stores.
    private const int Size = 9 << 20;

    private static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    [Theory]
    [InlineData("4MiB", "32000b", "null")]
    [InlineData("64000b", "4MiB", "a secret of sixteen bytes")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Every_caller_gets_the_whole_answer_or_a_true_one(string nodeFrame, string frame, string secret)
    {
        await using var nodes = new GroupHosts(1, others: 1, Settings(nodeFrame, secret));
        await using var caller = new GroupHosts(0, others: 1, Settings(frame, secret));
        var (group, c) = (nodes.Start("big", () => new Sized()), caller.Systems[0]);
        var (leader, follower) = (group[0], group[1]);
        var members = new[] { nodes.MemberOf(0), nodes.MemberOf(1) };
        Assert.IsType<CommandAnswer.Committed>(
            await leader.Client.Order(new ChangeMembership(members, [members[0].Node]), MaxWait));
        var remote = RaftClient.Connect(c, "big", nodes.AddressOf(1));
        var node = ((ExtendedActorSystem)c).Provider.ResolveActorRef($"{nodes.AddressOf(1)}/user/raft-big/node");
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
        Assert.Equal(nodes.AddressOf(1), probe.LastSender.Path.Address);
        Assert.Contains("was applied", Assert.IsType<CommandAnswer.Unknown>(
            await node.Ask<CommandAnswer>(Command(Size), MaxWait)).Reason);
        Assert.IsType<ReadAnswer.Unavailable>(await node.Ask<ReadAnswer>(Read(Size), MaxWait));
    }

    private static string Settings(string frame, string secret) => $$"""
        akka.remote.dot-netty.tcp.maximum-frame-size = {{frame}}
        raft.secret.text = {{secret}}
        raft { max-command-size = 8KiB, batch.max-size = 8KiB, snapshot.chunk-size = 8KiB }
        """;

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
