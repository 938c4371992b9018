using Akka.Actor;

namespace Raft.Actors.Security;

/// <summary>Replaces a received message whose tag is missing or wrong. It has no data from the message.</summary>
/// <param name="HasTag">Whether the message had a tag.</param>
internal sealed record UnauthenticatedMessage(bool HasTag) : INoSerializationVerificationNeeded
{
    public static readonly UnauthenticatedMessage Untagged = new(false);
    public static readonly UnauthenticatedMessage WrongTag = new(true);
}

/// <summary>
/// The tag at the end of a message. It is a protobuf field with the number 1000, which a node without a secret ignores.
/// It is computed from all bytes before it, with the key for the type of the message.
/// </summary>
internal static class MessageTag
{
    /// <summary>The length of the tag's field, in bytes.</summary>
    public const int Bytes = 3 + ClusterSecret.TagBytes;

    // The field's number and wire type as a varint, and the length of the tag.
    private static ReadOnlySpan<byte> Head => [0xC2, 0x3E, ClusterSecret.TagBytes];

    /// <summary>Adds the tag to a message.</summary>
    public static byte[] AddTo(ClusterSecret secret, string manifest, byte[] message)
    {
        var tagged = new byte[message.Length + Bytes];
        message.CopyTo(tagged, 0);
        Head.CopyTo(tagged.AsSpan(message.Length));
        secret.Tag(manifest, message, tagged.AsSpan(message.Length + Head.Length));
        return tagged;
    }

    /// <summary>Checks the tag of a message. Returns null if the message may be read.</summary>
    public static UnauthenticatedMessage? Check(ClusterSecret secret, string manifest, ReadOnlySpan<byte> tagged)
    {
        if (tagged.Length < Bytes || !tagged[^Bytes..].StartsWith(Head))
            return secret.IsRequired ? UnauthenticatedMessage.Untagged : null;
        return secret.IsValidTag(manifest, tagged[..^Bytes], tagged[^ClusterSecret.TagBytes..])
            ? null
            : UnauthenticatedMessage.WrongTag;
    }
}
