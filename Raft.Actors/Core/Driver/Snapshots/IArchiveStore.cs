namespace Raft.Actors.Driver;

/// <summary>
/// The files of a <see cref="LogArchive"/>. They need not be durable. The methods block, so they must not run on the
/// node's thread. A read can run at the same time as the others.
/// </summary>
internal interface IArchiveStore
{
    /// <summary>The names of all files.</summary>
    IReadOnlyList<string> List();

    /// <summary>Creates a file, or replaces it.</summary>
    void Write(string name, byte[] bytes);

    /// <summary>Reads a file.</summary>
    byte[] Read(string name);

    /// <summary>Deletes a file.</summary>
    void Delete(string name);
}
