namespace Raft.Specs.Processes.Shipped;

/// <summary>A spec that runs other programs. Add a new one to <c>.ci/with-tools</c>: a skip fails CI.</summary>
public sealed class ProgramFactAttribute : FactAttribute
{
    /// <param name="programs">Their names, as in a shell.</param>
    public ProgramFactAttribute(params string[] programs) => Skip = Problem(programs);

    /// <summary>Why the spec is skipped; null if all programs are there.</summary>
    internal static string? Problem(params string[] programs) =>
        programs.FirstOrDefault(program => Find(program) is null) is { } missing
            ? $"There is no {missing} in PATH."
            : null;

    internal static string? Find(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
