using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Remote;
using Akka.Serialization;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AkkaFacts;

/// <summary>What happens to a message that cannot be serialized or deserialized.</summary>
public sealed class SerializationSpecs : IAsyncLifetime
{
    private const string Config = """
        akka.actor {
          serializers.brittle = "Raft.Specs.InProcess.AkkaFacts.SerializationSpecs+BrittleSerializer, Raft.Specs"
          serialization-bindings {
            "Raft.Specs.InProcess.AkkaFacts.SerializationSpecs+Brittle, Raft.Specs" = brittle
          }
        }
        """;

    private readonly Peer _here = Peer.Start("here", Config);
    private readonly Peer _there = Peer.Start("there", Config);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _here.DisposeAsync();
        await _there.DisposeAsync();
    }

    [Theory]
    [InlineData("SerializationException")]
    [InlineData("ArgumentException")]
    public async Task A_message_that_its_serializer_refuses_is_dropped_and_the_association_remains(string refusal)
    {
        var (recorder, errors) = (_there.NewRecorder("recorder"), await _here.Listen<AssociationErrorEvent>());
        var target = _here.Resolve(_there, "/user/recorder");
        target.Tell("before");
        target.Tell(new Brittle(refusal));
        target.Tell("after");
        Assert.Equal(["before", "after"], await recorder.Take(2, "for the messages around it"));
        Assert.Empty(errors.SoFar());
    }

    /// <summary>Older versions of Akka.NET close the association, and open it again after some time.</summary>
    [Fact]
    public async Task After_another_failure_of_a_serializer_later_messages_arrive()
    {
        var recorder = _there.NewRecorder("recorder");
        var target = _here.Resolve(_there, "/user/recorder");
        target.Tell("before");
        Assert.Equal("before", await recorder.Next("for the message before"));
        target.Tell(new Brittle("InvalidOperationException"));
        await Wait.Until("a later message arrives", () =>
        {
            target.Tell("after");
            return Task.FromResult(recorder.SoFar().Contains("after"));
        });
    }

    [Fact]
    public async Task An_unreadable_message_is_dropped_and_the_association_remains()
    {
        var (recorder, errors) = (_there.NewRecorder("recorder"), await _here.Listen<AssociationErrorEvent>());
        var target = _here.Resolve(_there, "/user/recorder");
        target.Tell("before");
        target.Tell(new Brittle("unreadable"));
        target.Tell("after");
        Assert.Equal(["before", "after"], await recorder.Take(2, "for the messages around it"));
        Assert.Empty(errors.SoFar());
    }

    public sealed record Brittle(string Failure);

    public sealed class BrittleSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 7001;

        public override string Manifest(object o) => "B";

        public override byte[] ToBinary(object obj) => ((Brittle)obj).Failure switch
        {
            "SerializationException" => throw new SerializationException("refused"),
            "ArgumentException" => throw new ArgumentException("refused"),
            "InvalidOperationException" => throw new InvalidOperationException("broken"),
            _ => [1],
        };

        public override object FromBinary(byte[] bytes, string manifest) =>
            throw new InvalidOperationException("cannot be read");
    }
}
