using Akka.Actor;
using Akka.Serialization;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Any bytes with any manifest. They reach the serializer of Raft at the other node.</summary>
internal sealed record ForgedMessage(string Manifest, byte[] Bytes)
{
    /// <summary>The configuration of an actor system that can send them.</summary>
    public const string Config = """
        akka.actor {
          serializers.forged = "Raft.Specs.Tools.Chaos.Fuzz.ForgedSerializer, Raft.Specs.Tools"
          serialization-bindings { "Raft.Specs.Tools.Chaos.Fuzz.ForgedMessage, Raft.Specs.Tools" = forged }
        }
        """;
}

/// <summary>Writes forged messages as they are. Messages of Raft are read as forged ones.</summary>
internal sealed class ForgedSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => RaftSerializer.SerializerId;

    public override string Manifest(object o) => ((ForgedMessage)o).Manifest;

    public override byte[] ToBinary(object obj) => ((ForgedMessage)obj).Bytes;

    public override object FromBinary(byte[] bytes, string manifest) => new ForgedMessage(manifest, bytes);
}
