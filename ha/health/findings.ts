export { fail, listed, ok, warn } from "../../components/resources/checks/verdicts";
