namespace Raft.Actors.Machines;

/// <summary>
/// The data belongs to a version of the state machine for which this release has no class. It is the inner exception
/// of an <see cref="InvalidDataException"/>, which public methods throw and which is sealed.
/// </summary>
internal sealed class MissingClassException(string problem) : Exception(problem)
{
    public static InvalidDataException Of(string problem) => new(problem, new MissingClassException(problem));
}
