namespace Raft.Actors.Protocol;

/// <summary>
/// Bytes on this node's disk are not those that were written. The data of the other nodes is not affected. It is the
/// inner exception of an <see cref="InvalidDataException"/>, which public methods throw and which is sealed.
/// </summary>
internal sealed class DamagedFileException : Exception
{
    private DamagedFileException(string problem, bool isImage)
        : base(problem) => IsImage = isImage;

    /// <summary>Whether it is the image of a snapshot. A node that runs does not need it for its state.</summary>
    public bool IsImage { get; }

    /// <summary>The error for a damaged file.</summary>
    /// <param name="file">The path, or another name of the data.</param>
    /// <param name="problem">What is wrong.</param>
    /// <param name="isImage">Whether it is the image of a snapshot.</param>
    public static InvalidDataException Of(string file, string problem, bool isImage = false) =>
        new($"{file} is damaged: {problem}", new DamagedFileException($"{file} is damaged: {problem}", isImage));

    /// <summary>Finds the damage among the causes of a failure, or returns null.</summary>
    public static DamagedFileException? In(Exception? failure) =>
        failure is null ? null : failure as DamagedFileException ?? In(failure.InnerException);
}
