using Akka.Actor;
using Microsoft.Data.Sqlite;

namespace Raft.Actors.Storage;

/// <summary>An event or a snapshot in three columns: the bytes, the id of their serializer, and the manifest.</summary>
internal readonly record struct StoredPayload(byte[] Bytes, int SerializerId, string Manifest)
{
    /// <summary>Serializes a value.</summary>
    public static StoredPayload Of(object value, ActorSystem system)
    {
        var serializer = system.Serialization.FindSerializerFor(value);
        return new StoredPayload(
            serializer.ToBinary(value),
            serializer.Identifier,
            Akka.Serialization.Serialization.ManifestFor(serializer, value));
    }

    /// <summary>
    /// Reads the columns <c>manifest</c>, <c>payload</c> and <c>serializer_id</c>, which follow each other.
    /// </summary>
    public static StoredPayload Read(SqliteDataReader row, int first) =>
        new(row.GetFieldValue<byte[]>(first + 1), row.GetInt32(first + 2), row.GetString(first));

    /// <summary>Deserializes the value.</summary>
    public object ValueIn(ActorSystem system) => system.Serialization.Deserialize(Bytes, SerializerId, Manifest);
}
