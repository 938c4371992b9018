using System.Runtime.Loader;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// A process that runs the samples of a release with the present library. Their data has the name of their assembly, so
/// they cannot run together.
/// </summary>
internal static class UserProgram
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "user-program";

    /// <summary>Runs the program.</summary>
    /// <param name="arguments">The compiled samples, and the file with the configuration.</param>
    public static int Run(string[] arguments)
    {
        var main = AssemblyLoadContext.Default.LoadFromAssemblyPath(arguments[0])
            .GetType("Shop.Program", throwOnError: true)!.GetMethod("Main")!;
        ((Task)main.Invoke(null, [arguments[1..]])!).GetAwaiter().GetResult();
        return 0;
    }
}
