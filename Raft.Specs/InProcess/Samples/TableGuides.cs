using Books;
using Raft.Actors.Machines;

// The code in worker.md and queries.md.
namespace Shop.TableGuides;

public sealed class Bank : RaftTableMachine
{
    public Bank()
    {
        var balances = Table<string, long>("balances");

        Command((Deposit deposit) =>
        {
            var balance = balances.GetValueOrDefault(deposit.Account) + deposit.Amount;
            balances.Set(deposit.Account, balance);
            return balance;
        });
        Query((BalanceOf query) => balances.GetValueOrDefault(query.Account));
    }
}

public sealed class Lending : RaftTableMachine
{
    public Lending()
    {
        var loans = Table<long, Loan>("loans");

        Command((Lend lend) => loans.Set(lend.Book, lend.Loan));
        Query((AllLoans query) => loans.Seek().Page(50, query.Next));
        Query((BooksOf query) => loans.Seek(loan => loan.Member).At(query.Member).Keys.Page(50, query.Next));
        Query((CountOverdue query) => loans.Seek(loan => loan.Due).Before(query.Today).Count());
    }
}
