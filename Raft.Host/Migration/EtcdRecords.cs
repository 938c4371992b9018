using System.Text;
using Google.Protobuf;

namespace Raft.Host.Migration;

/// <summary>Reads the records in the buckets of etcd.</summary>
internal static class EtcdRecords
{
    private const int ShownBytes = 100;

    /// <summary>Parses the value of an entry.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or larger than the limit.</exception>
    public static T Parse<T>(this BoltFile file, BoltEntry entry, MessageParser<T> parser, int maxBytes)
        where T : IMessage<T>
    {
        if (entry.IsBucket)
            throw BoltFile.Damaged($"there is a bucket at byte {entry.ValueAt}, in place of a record");
        if (entry.ValueBytes > maxBytes)
            throw AboveLimit($"the record at byte {entry.ValueAt} has {entry.ValueBytes} bytes", maxBytes);
        try
        {
            return parser.WithDiscardUnknownFields(true).ParseFrom(file.Read(entry.ValueAt, (int)entry.ValueBytes));
        }
        catch (InvalidProtocolBufferException)
        {
            throw BoltFile.Damaged($"the record at byte {entry.ValueAt} cannot be read");
        }
    }

    /// <summary>The value of a key in a bucket, or null.</summary>
    /// <exception cref="InvalidDataException">It has another size.</exception>
    public static byte[]? Find(this BoltFile file, string bucket, string key, int bytes)
    {
        var name = Encoding.UTF8.GetBytes(key);
        return (file.Bucket(bucket) ?? []).Where(entry => entry.Key.AsSpan().SequenceEqual(name)).ToList() switch
        {
            [] => null,
            [var entry] when entry.ValueBytes == bytes => file.Read(entry.ValueAt, bytes),
            _ => throw BoltFile.Damaged($"'{key}' does not have {bytes} bytes"),
        };
    }

    /// <summary>The error for a sound snapshot that a cluster cannot take.</summary>
    public static InvalidDataException AboveLimit(string what, long limit) =>
        new($"{what}, and the limit is {limit}. Change that in etcd, and save a new snapshot");

    /// <summary>The beginning of a key or a name, for a message.</summary>
    public static string Shown(ReadOnlySpan<byte> key) => string.Concat(
        Encoding.UTF8.GetString(key[..Math.Min(key.Length, ShownBytes)]).Select(c => char.IsControl(c) ? '?' : c))
        + (key.Length > ShownBytes ? "…" : "");
}
