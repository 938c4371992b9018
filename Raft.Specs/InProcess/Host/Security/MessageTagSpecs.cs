using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;
using Raft.Specs.Pure.Core.Protocol;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The authentication tag after each message between nodes with a shared secret.</summary>
public sealed class MessageTagSpecs : IDisposable
{
    private const string Ours = "raft.secret.text = \"correct horse battery\"";
    private const string IsEmpty = "is empty: give it a value, or delete the setting to run without a secret";
    private const string Theirs = "raft.secret.text = \"staple correct horse\"";

    private readonly TempFolder _folder = TempFolder.Create("secret");
    private readonly List<ActorSystem> _systems = [];

    public static TheoryData<string> Types => [.. RandomValues.Types.Select(t => t.FullName!)];

    public void Dispose()
    {
        _systems.ForEach(system => system.Dispose());
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void With_the_same_secret_a_message_arrives_unchanged(string type)
    {
        var message = new RandomValues(5).Draw(RoundTripSpecs.TypeOf(type));
        var (from, to, without) = (Serializer(Ours), Serializer(Ours), Serializer(""));
        var (bytes, manifest) = (from.ToBinary(message), from.Manifest(message));

        Assert.Equal(Structure.Of(message), Structure.Of(to.FromBinary(bytes, manifest)));
        // A node without the secret ignores the tag. So the nodes can get the secret one after another.
        Assert.Equal(Structure.Of(message), Structure.Of(without.FromBinary(bytes, manifest)));
        Assert.Equal(
            RaftCodec.Travels(manifest) ? MessageTag.Bytes : 0, bytes.Length - without.ToBinary(message).Length);
    }

    [Fact]
    public void A_message_with_any_bit_changed_is_refused()
    {
        var message = new PeerEnvelope("c", new NodeId("n1"), 7, new NodeId("n2"), new RequestVote(4, 9, 3));
        var serializer = Serializer(Ours);
        var good = serializer.ToBinary(message);
        for (var bit = 0; bit < good.Length * 8; bit++)
        {
            var bad = good.ToArray();
            bad[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.IsType<UnauthenticatedMessage>(serializer.FromBinary(bad, "PE"));
        }
        for (var length = 0; length < good.Length; length++)
            Assert.IsType<UnauthenticatedMessage>(serializer.FromBinary(good[..length], "PE"));
    }

    [Fact]
    public void A_tag_is_valid_only_for_its_own_kind_of_message()
    {
        var serializer = Serializer(Ours);
        var order = serializer.ToBinary(TakeSnapshot.Instance);
        Assert.Equal(RaftCodec.Encode(TakeSnapshot.Instance), RaftCodec.Encode(GetStatus.Instance));

        Assert.Same(
            UnauthenticatedMessage.WrongTag,
            serializer.FromBinary(order, serializer.Manifest(GetStatus.Instance)));
    }

    [Fact]
    public void A_wrong_secret_and_a_missing_secret_have_different_errors()
    {
        var ours = Serializer(Ours);

        Assert.Same(
            UnauthenticatedMessage.WrongTag, ours.FromBinary(Serializer(Theirs).ToBinary(new TimeoutNow(3)), "TN"));
        Assert.Same(UnauthenticatedMessage.Untagged, ours.FromBinary(Serializer("").ToBinary(new TimeoutNow(3)), "TN"));
    }

    [Fact]
    public void During_the_rollout_of_a_secret_messages_without_a_tag_are_accepted_and_wrong_tags_are_not()
    {
        var lenient = Serializer(Ours + "\nraft.secret.required = off");

        Assert.Equal(new TimeoutNow(3), lenient.FromBinary(Serializer("").ToBinary(new TimeoutNow(3)), "TN"));
        Assert.Same(
            UnauthenticatedMessage.WrongTag, lenient.FromBinary(Serializer(Theirs).ToBinary(new TimeoutNow(3)), "TN"));
    }

    [Fact]
    public void A_secret_is_changed_by_accepting_both_for_a_while()
    {
        var (old, changed) = (Write("old", "correct horse battery\n"), Write("new", "staple correct horse\r\n"));
        var first = Serializer($"raft.secret {{ file = \"{old}\", also-accept-file = \"{changed}\" }}");
        var second = Serializer($"raft.secret {{ file = \"{changed}\", also-accept-file = \"{old}\" }}");

        foreach (var (from, to) in new[]
        {
            (Serializer(Ours), first), (first, Serializer(Ours)), (first, second), (second, first),
            (second, Serializer(Theirs)),
        })
            Assert.Equal(new TimeoutNow(3), to.FromBinary(from.ToBinary(new TimeoutNow(3)), "TN"));
    }

    [Fact]
    public void Events_on_the_disk_have_no_tag_so_they_do_not_need_the_secret() =>
        Assert.Equal(RaftCodec.Encode(new TermStarted(7)), Serializer(Ours).ToBinary(new TermStarted(7)));

    [Theory]
    [InlineData("raft.secret.text = \"too short\"", "raft.secret.text", "(hidden)", "a secret has 16 bytes or more")]
    [InlineData("raft.secret.text = \"\"", "raft.secret.text", "\"\"", IsEmpty)]
    [InlineData("raft.secret.file = \"\"", "raft.secret.file", "\"\"", IsEmpty)]
    [InlineData("raft.secret.file = nowhere", "raft.secret.file", "nowhere", "there is no such file")]
    [InlineData(
        "raft.secret.also-accept-file = nowhere", "raft.secret.also-accept-file", "nowhere", "there is no such file")]
    [InlineData("raft.secret { file = a, text = \"correct horse battery\" }", "raft.secret.text", "(hidden)",
        "raft.secret.file is set too: remove one of them")]
    [InlineData(Ours + "\nraft.secret.required = maybe", "raft.secret.required", "\"maybe\"", "must be on or off")]
    public void An_invalid_secret_is_refused_and_never_printed(
        string text, string key, string value, string problem)
    {
        var config = ConfigurationFactory.ParseString($"{text}\nraft.node = a\nraft.members.a = \"h:1\"")
            .WithFallback(RaftSettings.DefaultConfig());

        var refused = Assert.Throws<RaftConfigException>(() => RaftSettings.Create(config.GetConfig("raft")));

        Assert.Equal((key, value, problem), (refused.Key, refused.Value, refused.Problem));
    }

    [Fact]
    public void A_secret_is_never_printed() =>
        Assert.DoesNotContain(
            "horse", ClusterSecret.Of("correct horse battery"u8).ToString(), StringComparison.Ordinal);

    [Fact]
    public void One_system_has_one_secret()
    {
        var keys = Keyring.Of(Start(Ours));

        keys.Adopt(ClusterSecret.Of("correct horse battery"u8));
        Assert.Throws<RaftConfigException>(() => keys.Adopt(ClusterSecret.Of("staple correct horse"u8)));
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path.Replace('\\', '/');
    }

    private SerializerWithStringManifest Serializer(string config) =>
        (SerializerWithStringManifest)Start(config).Serialization.FindSerializerForType(typeof(RaftEvent));

    private ExtendedActorSystem Start(string config)
    {
        var system = ActorSystem.Create(
            "secrets", ConfigurationFactory.ParseString(config).WithFallback(RaftSettings.DefaultConfig()));
        _systems.Add(system);
        return (ExtendedActorSystem)system;
    }
}
