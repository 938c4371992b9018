namespace Raft.Actors.Protocol.Serialization;

/// <summary>
/// The format of a type: its manifest, which never changes, and the functions that write and read it.
/// </summary>
/// <param name="Manifest">The short name of the type, in messages and records.</param>
/// <param name="Type">The type.</param>
/// <param name="IsRecord">Whether it is stored on a disk. Then it has a version and a checksum.</param>
/// <param name="Write">Writes the fields.</param>
/// <param name="Read">Reads the fields.</param>
internal sealed record Format(
    string Manifest, Type Type, bool IsRecord, Action<WireWriter, object> Write, Func<WireReader, object> Read)
{
    /// <summary>Creates the format of a message, which is not stored.</summary>
    public static Format Message<T>(string manifest, Action<WireWriter, T> write, Func<WireReader, T> read)
        where T : class =>
        new(manifest, typeof(T), false, (to, message) => write(to, (T)message), read);

    /// <summary>Creates the format of a record in the journal or in the snapshot store.</summary>
    public static Format Record<T>(string manifest, Action<WireWriter, T> write, Func<WireReader, T> read)
        where T : class =>
        new(manifest, typeof(T), true, (to, record) => write(to, (T)record), read);
}
