using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>
/// Runs quick specs with xunit in this process, for <c>.ci/wine</c>: <c>dotnet test</c> crashes under Wine 8.
/// </summary>
internal sealed class DirectRun : LongLivedMarshalByRefObject, IMessageSink
{
    public const string Verb = "run-directly";

    private static readonly TextWriter Output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };

    private readonly List<ITestCase> _found = [];
    private readonly Lock _lock = new();
    private TaskCompletionSource _step = new();
    private int _passed, _failed, _skipped;

    /// <summary>The exit code is 0 if at least one spec passed and none failed.</summary>
    /// <param name="names">
    /// Parts of the names of specs, with a minus for those to leave out. Without any, all quick specs run. A long
    /// spec needs the whole name of its class.
    /// </param>
    public static int Run(string[] names)
    {
        // Wine 8 crashes when an exception passes through a reflection call that .NET interprets.
        AppContext.SetSwitch("Switch.System.Reflection.ForceEmitInvoke", true);
        var run = new DirectRun();
        Console.SetOut(TextWriter.Null);        // actor systems log there
        run.Execute(typeof(DirectRun).Assembly, names);
        run.Execute(typeof(SpecRun).Assembly, names);
        Output.WriteLine($"{run._passed} passed, {run._failed} failed, {run._skipped} skipped");
        return run is { _passed: > 0, _failed: 0 } ? 0 : 1;
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        lock (_lock)
        {
            switch (message)
            {
                case ITestCaseDiscoveryMessage found:
                    _found.Add(found.TestCase);
                    break;
                case ITestPassed:
                    _passed++;
                    break;
                case ITestSkipped skipped:
                    _skipped++;
                    Output.WriteLine($"skipped: {skipped.Test.DisplayName}: {skipped.Reason}");
                    break;
                case IFailureInformation failure:
                    _failed++;
                    Output.WriteLine($"FAILED: {(message as ITestMessage)?.Test.DisplayName ?? "a clean-up"}");
                    Output.WriteLine(ExceptionUtility.CombineMessages(failure));
                    Output.WriteLine(ExceptionUtility.CombineStackTraces(failure));
                    break;
                case ITestClassFinished { ExecutionTime: >= 10 } slow:
                    Output.WriteLine($"{slow.ExecutionTime,6:F1} s  {slow.TestClass.Class.Name}");
                    break;
                case IDiscoveryCompleteMessage or ITestAssemblyFinished:
                    _step.TrySetResult();
                    break;
                default:
                    break;
            }
        }

        return true;
    }

    // As SpecRun.Quick.
    private static bool IsQuick(ITestCase spec) => !spec.Traits.ContainsKey(SpecRun.Trait)
        && !spec.DisplayName.Contains("Shop.BankSpecs", StringComparison.Ordinal);

    private static bool IsOfNamedClass(ITestCase spec, string[] names) =>
        names.Any(name => name.Split('.').Contains(spec.TestMethod.TestClass.Class.Name.Split('.')[^1]));

    private static bool IsNamed(string spec, string[] names)
    {
        var found = Array.FindAll(names, name => spec.Contains(name.TrimStart('-'), StringComparison.Ordinal));
        return (found.Length > 0 || names.All(IsLeftOut)) && !found.Any(IsLeftOut);

        static bool IsLeftOut(string name) => name.StartsWith('-');
    }

    private void Execute(Assembly assembly, string[] names)
    {
        var options = new Options();
        options.SetValue("xunit.discovery.PreEnumerateTheories", false);
        options.SetValue("xunit.execution.MaxParallelThreads", 3);
        using var xunit = new XunitTestFramework(this);
        _found.Clear();
        Await(() => xunit.GetDiscoverer(Reflector.Wrap(assembly)).Find(false, this, options));
        var specs = _found.Where(spec => (IsQuick(spec) || IsOfNamedClass(spec, names))
            && IsNamed(spec.DisplayName, names));
        Await(() => xunit.GetExecutor(assembly.GetName()).RunTests([.. specs], this, options));
    }

    private void Await(Action begin)
    {
        _step = new TaskCompletionSource();
        begin();
        _step.Task.Wait();
    }

    private sealed class Options : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = [];

        public TValue GetValue<TValue>(string name) => _values.GetValueOrDefault(name) is TValue set ? set : default!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }
}
