using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Specs.Pure.Core.Protocol;

namespace Raft.Specs.InProcess.Core.Protocol;

/// <summary>All types of Raft have their own serializer in Akka. None of them uses the JSON serializer.</summary>
public sealed class SerializerSpecs : IDisposable
{
    private const int JsonSerializerId = 1;

    private readonly ActorSystem _configured = ActorSystem.Create("configured", RaftSettings.DefaultConfig());
    private readonly ActorSystem _embedding = ActorSystem.Create("embedding", Config.Empty);

    public void Dispose()
    {
        _configured.Dispose();
        _embedding.Dispose();
    }

    [Fact]
    public void The_configuration_binds_every_type_to_our_own_serializer() =>
        Assert.All(RandomValues.Types, type =>
            Assert.Equal(RaftSerializer.SerializerId, SerializerIn(_configured, type)));

    [Fact]
    public void A_system_that_was_started_without_our_configuration_gets_the_bindings_with_the_extension()
    {
        Assert.All(RandomValues.Types, type => Assert.Equal(JsonSerializerId, SerializerIn(_embedding, type)));

        RaftGroups.Get(_embedding);

        Assert.All(RandomValues.Types, type =>
            Assert.Equal(RaftSerializer.SerializerId, SerializerIn(_embedding, type)));
    }

    [Fact]
    public void Every_type_is_unchanged_after_serialization_by_Akka()
    {
        RaftGroups.Get(_embedding);
        Assert.All(RandomValues.Types, type =>
        {
            var message = new RandomValues(3).Draw(type);
            var serializer = (SerializerWithStringManifest)_configured.Serialization.FindSerializerFor(message);
            var read = _embedding.Serialization.Deserialize(
                serializer.ToBinary(message), serializer.Identifier, serializer.Manifest(message));
            Assert.Equal(Structure.Of(message), Structure.Of(read));
        });
    }

    [Fact]
    public void Akka_returns_a_damaged_event_as_a_corrupt_record()
    {
        var damaged = RaftCodec.Encode(new TermStarted(7));
        damaged[^1] ^= 1;

        var thrown = Assert.Throws<CorruptRecordException>(
            () => _configured.Serialization.Deserialize(damaged, RaftSerializer.SerializerId, "TS"));

        Assert.Equal("TS", thrown.Manifest);
    }

    private static int SerializerIn(ActorSystem system, Type type) =>
        system.Serialization.FindSerializerForType(type).Identifier;
}
