namespace Raft.Actors.Protocol;

/// <summary>
/// Bytes on this node's disk are not those that were written. The data of the other nodes is not affected. It is the
/// inner exception of an <see cref="InvalidDataException"/>, which public methods throw and which is sealed.
/// </summary>
internal sealed class DamagedFileException : Exception
{
    private DamagedFileException(string problem)
        : base(problem)
    {
    }

    /// <summary>The error for a damaged file. Its message says what to do.</summary>
    /// <param name="file">The path, or another name of the data.</param>
    /// <param name="problem">What is wrong.</param>
    public static InvalidDataException Of(string file, string problem) => new(
        $"{file} is damaged: {problem}. Check the disk. Then remove this node from the cluster, and add it again with "
        + "an empty data folder. If no other node has the data, keep the folder, and restore a backup",
        new DamagedFileException(problem));
}
